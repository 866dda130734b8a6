using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Content;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>Large updates and reads on whole machines: no step does more than a slice of them, and what waits by then goes first.</summary>
public sealed class SliceTests
{
    private const int Count = 1_500;

    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 0, AisTime.End, Count, 8 << 20, 64);

    [Theory(DisplayName = "No step of a long vector looks at more elements than a slice, wherever it is asked for")]
    [InlineData(CreationFlags.WriteAllReplicas, 0)]
    [InlineData(CreationFlags.WriteAllReplicas, 1)]
    [InlineData(CreationFlags.WriteActiveReplica, 1)]
    public void Vector(CreationFlags flags, int from)
    {
        var (pump, checkpoint) = Filled(3, flags);
        var vector = new CountedElements([.. Ids.Select(id => new WriteElement(id, 2, new byte[] { 7 }))]);
        var (largest, slices, before) = (0, 0, 0);
        pump.Stepping = (_, _) => before = vector.Looks;
        pump.Stepped = (_, input) =>
        {
            slices += input is MachineInput.Continue ? 1 : 0;
            largest = Math.Max(largest, vector.Looks - before);
        };
        var write = new ContentOp.Write(vector);

        Assert.Equal(AisStatus.Ok, pump.Change(from, checkpoint, write).Status);
        pump.Pass(TimeSpan.FromSeconds(1));

        var elements = MachinePump.Options.SliceWork / ContentWork.PerElement;
        Assert.InRange(largest, 1, 2 * elements);
        Assert.InRange(slices, Count / elements, 20 * Count / elements);
        for (var host = 0; host < 3; host++)
            Assert.Equal(3L * Count, pump.Status(host, checkpoint).BytesUsed);
    }

    [Theory(DisplayName = "A reader sees all of a long vector or nothing, at every slice and on every host, also one that reads all of it")]
    [InlineData(CreationFlags.WriteAllReplicas)]
    [InlineData(CreationFlags.WriteActiveReplica)]
    public void Nobody_sees_a_part(CreationFlags flags)
    {
        var (pump, checkpoint) = Filled(2, flags);
        ReadElement[] ends = [new(Ids[0], 0, 1), new(Ids[Count / 2], 0, 1), new(Ids[^1], 0, 1)];
        List<(int Host, bool IsLong, byte[] Seen)> answers = [];
        var number = 1_000_000UL;
        var slices = 0;
        pump.Replied = (host, reply) =>
        {
            if (reply is ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.Read read })
                answers.Add((host, read.Data.Count == Count, [.. read.Data.Select(data => data.Span[0]).Distinct()]));
        };
        pump.Stepped = (_, input) =>
        {
            if (input is not MachineInput.Continue || ++slices % 5 != 0 || slices > 250)
                return;
            foreach (var host in new[] { 0, 1 })
                pump.Give(host, new ReplicaAgentProtocol.Query(++number, checkpoint, new QueryBody.Read(slices % 25 == 0 ? All : ends), pump.Now + AisTime.NanosecondsPerSecond));
        };
        for (byte round = 1; round <= 3; round++)
            Assert.Equal(AisStatus.Ok, pump.Change(1, checkpoint, new ContentOp.Write([.. Ids.Select(id => new WriteElement(id, 0, new[] { round }))])).Status);
        pump.Stepped = (_, _) => { };
        pump.Pass(TimeSpan.FromSeconds(2));

        Assert.All(answers, answer => Assert.Single(answer.Seen));
        Assert.Equal([false, true], answers.Select(answer => answer.IsLong).Distinct().Order());
        Assert.Equal((ulong)answers.Count, number - 1_000_000UL);
    }

    [Fact(DisplayName = "Between the slices of a large overwrite another checkpoint is written and read, and the section shows its old content")]
    public void Others_go_on()
    {
        var (pump, checkpoint) = Filled(2, CreationFlags.WriteAllReplicas);
        var other = pump.Create(0, Attributes, "safCkpt=b");
        Assert.Equal(AisStatus.Ok, pump.Change(0, other, new ContentOp.CreateSection(Ids[0], AisTime.End, new byte[1])).Status);
        var (slices, answered) = (0, 0);
        pump.Stepped = (host, input) =>
        {
            if (input is MachineInput.Continue && ++slices == 3)
                pump.Give(host, new ReplicaAgentProtocol.Change(
                    2_000_000, other, new SessionId(new Guid(9, 9, 9, new byte[8])), 1, new ContentOp.Write([new(Ids[0], 0, new byte[] { 5 })]), pump.Now + AisTime.NanosecondsPerSecond));
        };
        pump.Replied = (_, reply) => answered = reply.Number == 2_000_000 ? slices : answered;

        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.Overwrite(Ids[0], new byte[6 << 20])).Status);
        pump.Pass(TimeSpan.FromSeconds(1));

        Assert.InRange(answered, 4, slices - 4);
        Assert.Equal((6L << 20) + (2 * (Count - 1)), pump.Status(1, checkpoint).BytesUsed);
    }

    [Theory(DisplayName = "A large overwrite gives way to small updates of another checkpoint, unless updates of its own wait behind it")]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    public void Gives_way(bool hasOneBeside, bool hasOneBehind, bool givesWay)
    {
        var (pump, checkpoint) = Filled(1, CreationFlags.WriteAllReplicas);
        var other = pump.Create(0, Attributes, "safCkpt=b");
        var slices = 0;
        pump.Stepped = (_, input) =>
        {
            if (input is not MachineInput.Continue || ++slices != 3)
                return;
            if (hasOneBehind)
                Ask(checkpoint, 2_000_000);
            if (hasOneBeside)
                Ask(other, 2_000_001);
        };

        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.Overwrite(Ids[0], new byte[6 << 20])).Status);

        Assert.Equal(givesWay, pump.SlicesGivingWay > 0);

        void Ask(IncarnationId of, ulong number) => pump.Give(0, new ReplicaAgentProtocol.Change(
            number, of, new SessionId(new Guid(9, 9, 9, new byte[8])), 1, new ContentOp.Set(Ids[1], new byte[] { 5 }, AisTime.End), pump.Now + AisTime.NanosecondsPerSecond));
    }

    [Fact(DisplayName = "A long vector whose check throws is refused with LIBRARY, wherever it is asked for, and changes nothing")]
    public void Check_throws()
    {
        var (pump, checkpoint) = Filled(2, CreationFlags.WriteAllReplicas);
        WriteElement[] vector = [.. Ids.Select(id => new WriteElement(id, 0, new byte[] { 9 }))];

        foreach (var host in new[] { 0, 1 })
            Assert.Equal(AisStatus.Library, pump.Change(host, checkpoint, CountedElements.Broken(Count / 2, vector)).Status);

        Assert.Equal(AisStatus.Ok, pump.Change(1, checkpoint, new ContentOp.Overwrite(Ids[0], new byte[] { 5 })).Status);
        Assert.Equal([5, 0], pump.Read(1, checkpoint, new ReadElement(Ids[0], 0, 1), new ReadElement(Ids[1], 0, 1)).Data().Select(data => data.Span[0]));
    }

    [Fact(DisplayName = "Wherever a long vector throws it costs its own checkpoint at most: every host lives, and serves the others")]
    public void Anywhere()
    {
        List<AisStatus> seen = [];
        for (var looks = Count / 2; seen.LastOrDefault() != AisStatus.Ok; looks += Count / 2)
        {
            var (pump, checkpoint) = Filled(2, CreationFlags.WriteAllReplicas);
            var other = pump.Create(0, Attributes, "safCkpt=b");

            seen.Add(pump.Change(1, checkpoint, CountedElements.Broken(looks, [.. Ids.Select(id => new WriteElement(id, 0, new byte[] { 9 }))])).Status);

            foreach (var host in new[] { 0, 1 })
                Assert.Equal(AisStatus.Ok, pump.Change(host, other, new ContentOp.CreateSection(Ids[host], AisTime.End, new byte[1])).Status);
            Assert.Equal(2, pump.Newest!.Hosts.Length);
        }

        Assert.Equal([AisStatus.Ok, AisStatus.Library], seen.Distinct().Order());
    }

    [Fact(DisplayName = "Who asks for what he has missed while a large update is being applied is to ask again, and then he is told all of it")]
    public void Tracking()
    {
        var (pump, checkpoint) = Filled(2, CreationFlags.WriteAllReplicas);
        var position = pump.Status(0, checkpoint).Position;
        List<ReplicaAgentProtocol.IReply> answers = [];
        pump.Replied = (_, reply) => answers.AddRange(reply is ReplicaAgentProtocol.ChangeAnswer ? [] : [reply]);
        pump.Stepped = (_, _) =>
        {
            if (answers.Count == 0 && pump.Machines[0].Replicas.Find(checkpoint)!.IsPublishing)
                pump.Give(0, new ReplicaAgentProtocol.TrackFrom(pump.NextNumber(), checkpoint, position));
        };

        pump.Change(0, checkpoint, new ContentOp.Write([.. Ids.Select(id => new WriteElement(id, 0, new byte[] { 9 }))]));

        Assert.All(answers, answer => Assert.Equal(AisStatus.TryAgain, answer.Status));
        Assert.NotEmpty(answers);
        Assert.Equal(Count, pump.Ask<ReplicaAgentProtocol.Tracked>(0, (number, _) => new ReplicaAgentProtocol.TrackFrom(number, checkpoint, position)).Missed!.Count);
    }

    [Fact(DisplayName = "A long read that a change of view interrupts is answered in the next one; when its checkpoint is deleted meanwhile it does not exist")]
    public void Interrupted()
    {
        var (pump, checkpoint) = Filled(3, CreationFlags.WriteAllReplicas);
        pump.CutOff.Add(2);
        var read = During(0, new MachineInput.KnownDead(pump.Hosts[2], "the test says so"));
        Assert.Equal(Count, Assert.IsType<QueryResult.Read>(read.Result).Data.Count);
        Assert.Equal(2, pump.Newest!.Hosts.Length);

        var deletion = new ReplicaAgentProtocol.Control(pump.NextNumber(), checkpoint, new ControlBody.Delete(), pump.Now + (10 * AisTime.NanosecondsPerSecond));
        Assert.Equal(AisStatus.NotExist, During(1, new MachineInput.Local(deletion, this)).Status);

        // What host 0 is told while this one reads.
        ReplicaAgentProtocol.QueryAnswer During(int reader, MachineInput input)
        {
            var isTold = false;
            pump.Stepped = (_, _) =>
            {
                if (isTold || pump.Machines[reader].Replicas.Find(checkpoint)?.Job is not QueryJob)
                    return;
                isTold = true;
                pump.Give(0, input);
            };
            var answer = pump.Read(reader, checkpoint, All);
            Assert.True(isTold);
            return answer;
        }
    }

    [Fact(DisplayName = "A newcomer's table that a new view throws away gives back its memory")]
    public void Newcomer()
    {
        ContentMemory[] memories = [new(), new(), new()];
        var (pump, checkpoint) = Filled(3, CreationFlags.WriteAllReplicas, members: 2, memories);
        pump.Give(0, new ReplicaAgentProtocol.Change(
            pump.NextNumber(), checkpoint, new SessionId(new Guid(1, 0, 0, new byte[8])), 7,
            new ContentOp.Write([.. Ids.Select(id => new WriteElement(id, 0, new byte[200]))]), pump.Now + AisTime.NanosecondsPerSecond));
        pump.Pass(TimeSpan.FromSeconds(0.5));
        (long Before, long After)? thrownAway = null;
        pump.Stepped = (host, _) =>
        {
            if (thrownAway is not null || host != 2 || pump.Machines[2].Replicas.Find(checkpoint) is not { Fill: { Taken: 1, IsComplete: false } } replica)
                return;
            var before = memories[2].Bytes;
            replica.Empty(); // As START does with what is not full.
            thrownAway = (before, memories[2].Bytes);
        };

        pump.Announce(pump.Hosts);
        pump.Pass(TimeSpan.FromSeconds(2));
        pump.CutOff.Add(1);
        pump.Pass(TimeSpan.FromSeconds(2));

        Assert.True(thrownAway is { Before: > 100_000, After: 0 }, $"{thrownAway}");
        Assert.Equal(Count * 200L, pump.Status(2, checkpoint).BytesUsed);
    }

    private static SectionId[] Ids { get; } = [.. Enumerable.Range(0, Count).Select(index => new SectionId($"s{index}"))];

    private static ReadElement[] All { get; } = [.. Ids.Select(id => new ReadElement(id, 0, 1))];

    private static (MachinePump Pump, IncarnationId Checkpoint) Filled(
        int hosts, CreationFlags flags, int? members = null, IReadOnlyList<ContentMemory>? memories = null)
    {
        var pump = new MachinePump(hosts, members: members, memories: memories);
        var checkpoint = pump.Create(0, Attributes with { Flags = flags });
        foreach (var id in Ids)
            pump.Give(0, new ReplicaAgentProtocol.Change(
                pump.NextNumber(), checkpoint, new SessionId(new Guid(1, 0, 0, new byte[8])), 7, new ContentOp.CreateSection(id, AisTime.End, new byte[2]), pump.Now + AisTime.NanosecondsPerSecond));
        pump.Pass(TimeSpan.FromSeconds(0.5));
        Assert.Equal(Count, pump.Status(0, checkpoint).Sections);
        return (pump, checkpoint);
    }
}
