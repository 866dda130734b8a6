using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

public sealed class BatchTests
{
    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 0, 0, 1025, 40_000, 8);

    [Theory(DisplayName = "A batch creates all its sections on every host in one update")]
    [InlineData(2, 40_000)]
    [InlineData(1024, 3)]
    public void Created(int count, int bytes)
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Attributes);
        var batch = Batch(bytes, [.. Enumerable.Range(0, count).Select(number => $"{number}")]);
        var creates = batch.Changes.Cast<ContentOp.CreateSection>().ToList();

        Assert.Equal(AisStatus.Ok, pump.Change(1, checkpoint, batch).Status);

        foreach (var host in Enumerable.Range(0, 2))
        {
            var read = (QueryResult.Read)pump.Read(host, checkpoint, [.. creates.Select(one => new ReadElement(one.Id, 0, bytes))]).Result;
            Assert.Equal(creates.Select(one => one.Data.ToArray()), read.Data.Select(data => data.ToArray()));
            Assert.Equal(2, pump.Status(host, checkpoint).Position);
        }
    }

    [Theory(DisplayName = "A batch with one bad section creates none, and names it")]
    [InlineData("a,old", AisStatus.Exist, 1)]
    [InlineData("a,a", AisStatus.InvalidParam, 1)]
    [InlineData("a,", AisStatus.InvalidParam, 1)]
    [InlineData("a,much-too-long", AisStatus.InvalidParam, 1)]
    [InlineData("a,b,c", AisStatus.NoSpace, 2)]
    public void Refused(string ids, AisStatus status, int index)
    {
        var pump = new MachinePump(1);
        var checkpoint = pump.Create(0, Attributes with { MaxSections = 3 });
        pump.Change(0, checkpoint, Batch(1, ["old"]));

        var result = pump.Change(0, checkpoint, Batch(1, ids.Split(',')));

        Assert.Equal((status, index, 2), (result.Status, result.ErroneousIndex, pump.Status(0, checkpoint).Position));
    }

    private static ContentOp.Transaction Batch(int bytes, string[] ids) => new([], [.. ids.Select((id, index) =>
        new ContentOp.CreateSection(new(System.Text.Encoding.ASCII.GetBytes(id)), AisTime.End, Enumerable.Repeat((byte)index, bytes).ToArray()))]);
}
