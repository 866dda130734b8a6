using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

public sealed class TransactionTests
{
    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 0, 0, 100_000, 40_000, 8);

    private readonly MachinePump _pump = new(2);
    private readonly IncarnationId _checkpoint;

    public TransactionTests() => _checkpoint = _pump.Create(0, Attributes);

    [Fact(DisplayName = "A fencing number stays through overwrites, and rises with each creation although the clock is set back")]
    public void Fencing()
    {
        Commit(Set("lock"));
        var first = TagOf("lock");
        Commit(Set("lock", bytes: 30_000));
        Assert.Equal(first, TagOf("lock"));

        Commit(new ContentOp.DeleteSection("lock"));
        _pump.WallAhead = _ => -3600 * AisTime.NanosecondsPerSecond;
        Commit(Set("lock"));

        Assert.Equal(first with { Fencing = first.Fencing + 1 }, TagOf("lock"));
    }

    [Fact(DisplayName = "A write without a tag makes the section plain bytes, and keeps its fencing number and its other bytes")]
    public void Plain_write()
    {
        Commit(Set("hash") with { Data = new byte[] { 1, 2 } });
        var tag = TagOf("hash");

        _pump.Change(0, _checkpoint, new ContentOp.Write([new("hash", 1, new byte[] { 7, 8 })]));

        Assert.Equal(tag with { Type = 0 }, TagOf("hash"));
        Assert.Equal([1, 7, 8], Lookup("hash").Data.ToArray());
    }

    [Theory(DisplayName = "A session that has asked for priority keeps others from its sections until its retry, or for a short time")]
    [InlineData(true)]
    [InlineData(false)]
    public void Priority(bool retries)
    {
        var loser = SessionId.New(isRelayed: false);
        Assert.Equal(AisStatus.FailedOperation, AsLoser(new([new("hot", 99)], [Set("hot")]) { AsksPriority = true }));
        Assert.Equal((AisStatus.TryAgain, AisStatus.Ok), (Commit(Set("hot")), Commit(Set("cold"))));

        if (retries)
            Assert.Equal(AisStatus.Ok, AsLoser(new([new("hot", SectionCondition.Absent)], [Set("hot")])));
        else
            _pump.Pass(AisTime.ToTimeSpan(2 * RetryPriority.Duration));

        Assert.Equal(AisStatus.Ok, Commit(Set("hot")));

        AisStatus AsLoser(ContentOp.Transaction transaction) => _pump.Ask<ReplicaAgentProtocol.ChangeAnswer>(
            1, (number, deadline) => new ReplicaAgentProtocol.Change(number, _checkpoint, loser, 1, transaction, deadline)).Status;
    }

    [Theory(DisplayName = "A transaction that is checked in slices is applied whole, or is refused with the index of its fault")]
    [InlineData(0)]
    [InlineData(1)]
    public void Sliced(int host)
    {
        var names = Names(20_000);
        var absent = names.ConvertAll(name => new SectionCondition(name, SectionCondition.Absent));
        var sets = names.ConvertAll(ContentOp (name) => Set(name));

        Assert.Equal((AisStatus.FailedOperation, 20_000), Outcome(new([.. absent, new("last", 7)], sets)));
        Assert.Equal((AisStatus.InvalidParam, 20_000), Outcome(new(absent, [.. sets, sets[0]])));
        Assert.Equal((AisStatus.Ok, -1), Outcome(new(absent, sets)));

        Assert.Equal(Lookup(names[0]).Facts.Sequence, Lookup(names[^1]).Facts.Sequence);
        Assert.Equal((AisStatus.FailedOperation, 0), Outcome(new(absent, sets)));

        (AisStatus, int) Outcome(ContentOp.Transaction transaction)
        {
            var result = _pump.Change(host, _checkpoint, transaction);
            return (result.Status, result.ErroneousIndex);
        }
    }

    [Fact(DisplayName = "The retry of a long transaction ends its priority, even if it is short and changes nothing")]
    public void Short_retry()
    {
        var loser = SessionId.New(isRelayed: false);
        var conditions = Names(1000).ConvertAll(name => new SectionCondition(name, 99));
        Assert.Equal(AisStatus.FailedOperation, AsLoser(new(conditions, [Set("0")])));
        Assert.Equal(AisStatus.TryAgain, Commit(Set("1")));

        Assert.Equal(AisStatus.Ok, AsLoser(new([new("0", SectionCondition.Absent)], [])));

        Assert.Equal(AisStatus.Ok, Commit(Set("1")));

        AisStatus AsLoser(ContentOp.Transaction transaction) => _pump.Ask<ReplicaAgentProtocol.ChangeAnswer>(
            1, (number, deadline) => new ReplicaAgentProtocol.Change(number, _checkpoint, loser, 1, transaction with { AsksPriority = true }, deadline)).Status;
    }

    [Fact(DisplayName = "A scan lists each lasting section once, on changing hosts, while the table grows and shrinks")]
    [Trait("Category", "Long")]
    public void Scan()
    {
        var lasting = Enumerable.Range(0, 1000).Select(number => $"a{number}").ToList();
        var passing = Enumerable.Range(0, 300).Select(number => $"b{number}").ToList();
        Commit([.. lasting.Select(id => Set(id, bytes: 200))]);
        List<string> listed = [];

        for (var (cursor, step) = (0u, 0); step == 0 || cursor != 0; step++)
        {
            Commit([.. passing.Select(ContentOp (id) => step % 3 == 2 ? new ContentOp.DeleteSection(id) : Set(id, bytes: 10_000))]);
            (cursor, var sections) =
                ScanPage.Read(((QueryResult.Read)_pump.Query(step % 2, _checkpoint, new QueryBody.Scan(cursor)).Result).Data[0]);
            listed.AddRange(sections.Select(section => $"{section.Id}"));
        }

        Assert.Equal(lasting.Order(), listed.Where(id => id[0] == 'a').Order());
    }

    private static List<string> Names(int count) => [.. Enumerable.Range(0, count).Select(number => $"{number}")];

    private static ContentOp.Set Set(string id, int bytes = 1) => new(id, new byte[bytes], AisTime.End) { Tag = new(1, SectionTag.Kept) };

    private AisStatus Commit(params ContentOp[] changes) => _pump.Change(0, _checkpoint, new ContentOp.Transaction([], changes)).Status;

    private SectionTag TagOf(string id) => Lookup(id).Facts.Tag;

    private FoundSection Lookup(string id) =>
        FoundSection.AllOf(
            ((QueryResult.Read)_pump.Query(1, _checkpoint, new QueryBody.Lookup([new(id, 0, ReadElement.Whole)])).Result).Data)[0];
}
