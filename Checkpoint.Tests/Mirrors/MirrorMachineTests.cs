using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Mirror;
using Checkpoint.Actors.Store;
using Checkpoint.Simulation;

namespace Checkpoint.Tests.Mirrors;

public sealed class MirrorMachineTests : IDisposable
{
    private readonly MirrorSchedule _sites = new(seed: 1);
    private readonly IncarnationId _id;

    public MirrorMachineTests()
    {
        _id = _sites.Source.Create();
        Fill(1);
        _sites.Join();
        _sites.CompleteRound();
    }

    private byte Saved => _sites.Mirror.Saved.Peek(_id)!.Read("0", 200)[0];

    public void Dispose() => _sites.Dispose();

    [Fact(DisplayName = "M1, M2: through lost, repeated and reordered messages, restarts and full disks, the store is whole and keeps the lag's promise")]
    public void First_schedules() => Run(1, 4);

    [Fact]
    [Trait("Category", "Long")]
    public void More_schedules() => Run(5, 60);

    [Fact]
    [Trait("Category", "Release")]
    public void Many_schedules() => Run(65, 1000);

    [Theory(DisplayName = "A mirror that returns gets only what has changed: the sections from its last sender, and the buckets from another")]
    [InlineData(0, 600)]
    [InlineData(1, 9000)]
    public void Returns(int sender, int bytesMax)
    {
        var before = _sites.SentBytes;
        _sites.Source.Set(_id, "0", new byte[200]);
        _sites.RestartMirror();
        _sites.Join(sender);
        _sites.CompleteRound();

        Assert.Equal(0, Saved);
        Assert.InRange(_sites.SentBytes - before, 200, bytesMax);
        Assert.Empty(_sites.Files.Kept);
    }

    [Theory(DisplayName = "M1: a wrong digest of a bucket or of a round is counted and not saved, and the next join repairs it")]
    [InlineData("bucket")]
    [InlineData("the round")]
    public void Wrong_digest(string where)
    {
        _sites.Tamper = entry => (entry.Key == StepHead.Key) == (where == "bucket")
            ? entry
            : entry with { Value = new(1, BucketContent.Empty, (BucketDelta)entry.Value.Delta! with { After = 7 }) };
        Fill(2);

        Assert.StartsWith(where, Assert.Throws<CheckpointException>(_sites.CompleteRound).Reason);
        Assert.Equal((1, 1), (Saved, _sites.Mirror.WrongDigests));

        _sites.Tamper = entry => entry;
        _sites.Join();
        _sites.CompleteRound();
        Assert.Equal(2, Saved);
    }

    [Fact(DisplayName = "M3: a mirror saves nothing of another cluster, also after a restart")]
    public void Other_cluster()
    {
        _sites.Source.Cluster = Guid.NewGuid();
        Fill(2);
        _sites.RestartMirror();

        Assert.Equal(AisStatus.Exist, Assert.Throws<CheckpointException>(_sites.CompleteRound).Status);
        Assert.Equal(1, Saved);
    }

    [Theory(DisplayName = "M3: what the cluster has lost or restored is exported once, and nothing is saved before that")]
    [InlineData(true)]
    [InlineData(false)]
    public void Lost(bool isRestored)
    {
        Fill(2);
        if (isRestored)
            _sites.Source.Restore(_id, losesAll: true);
        else
            _sites.Source.Delete(_id);
        _sites.RestartSenders();
        _sites.Files.FailsExports = true;
        Assert.Throws<IOException>(_sites.CompleteRound);
        Assert.Equal(1, Saved);

        _sites.Files.FailsExports = false;
        _sites.Files.Disk.IsFull = true;
        _sites.Join();
        Assert.Throws<IOException>(_sites.CompleteRound);
        _sites.Files.Disk.IsFull = false;
        _sites.Join();
        _sites.CompleteRound();
        _sites.RestartMirror();
        _sites.CompleteRound();

        Assert.Equal([_id], _sites.Files.Kept);
    }

    [Theory(DisplayName = "A restore that has lost nothing is not exported, also if programs have written since")]
    [InlineData(false)]
    [InlineData(true)]
    public void Restored_whole(bool isWrittenSince)
    {
        _sites.Source.Restore(_id);
        if (isWrittenSince)
            _sites.Source.Set(_id, "later", new byte[1]);
        _sites.RestartSenders();
        _sites.CompleteRound();

        Assert.Empty(_sites.Files.Kept);
    }

    [Fact(DisplayName = "A deletion that the mirror has followed is not exported")]
    public void Deleted()
    {
        _sites.Source.Delete(_id);
        _sites.CompleteRound();

        Assert.Equal(0, _sites.Mirror.Saved.Count);
        Assert.Empty(_sites.Files.Kept);
    }

    [Fact(DisplayName = "M3: of the checkpoints that went while the mirror was away, it exports those that no host has seen deleted")]
    public void Deleted_meanwhile()
    {
        var lost = _sites.Source.Create();
        _sites.CompleteRound();
        _sites.Source.Delete(_id);
        _sites.Source.Delete(lost);
        _sites.Source.RecordedDeletions.Add(_id);

        _sites.RestartMirror();
        _sites.CompleteRound();

        Assert.Equal([lost], _sites.Files.Kept);
    }

    [Fact(DisplayName = "M3: a quarantine ends the join, and the next one leaves the checkpoint out only if no host has it")]
    public void Quarantine()
    {
        Fill(2);
        _sites.Source.Quarantined[_id] = true;
        Assert.Throws<CheckpointException>(_sites.CompleteRound);

        _sites.Source.Quarantined[_id] = false;
        _sites.Join();
        Assert.Throws<CheckpointException>(_sites.CompleteRound);

        _sites.Source.Quarantined[_id] = true;
        _sites.Join();
        _sites.CompleteRound();
        Fill(3);
        _sites.CompleteRound();
        Assert.Equal([_id], _sites.Files.Kept);
    }

    [Fact(DisplayName = "M4: a promotion can be resumed but not repeated, and the mirror never follows again")]
    public void Promoted()
    {
        _sites.Mirror.Promote(Promotion.Begun);
        Fill(2);
        _sites.RestartMirror();

        Assert.Throws<CheckpointException>(_sites.CompleteRound);
        Assert.Equal(1, Saved);
        _sites.Mirror.Promote(Promotion.Begun);
        _sites.Mirror.Promote(Promotion.Done);
        Assert.Throws<CheckpointException>(() => _sites.Mirror.Promote(Promotion.Begun));
    }

    [Fact(DisplayName = "M4: a mirror that has never saved a round is not promoted")]
    public void Nothing_to_promote()
    {
        using var fresh = new SimMirrorFiles().Start(new());

        Assert.Throws<CheckpointException>(() => fresh.Promote(Promotion.Begun));
    }

    [Fact(DisplayName = "A store that is damaged while the mirror runs is written anew")]
    public void Damaged()
    {
        _sites.Source.Set(_id, "0", new byte[200]);
        _sites.Files.Disk.IsDamaged = true;
        Assert.Throws<StoreDamagedException>(_sites.CompleteRound);

        _sites.Join();
        _sites.CompleteRound();
        _sites.RestartMirror();
        Assert.Equal((0, 100), (Saved, _sites.Mirror.Saved.Peek(_id)!.Count().Count));
    }

    [Fact(DisplayName = "M1: two sections with one hash are told apart")]
    [Trait("Category", "Long")]
    public void Equal_hashes()
    {
        var pair = Enumerable.Range(0, 300_000).Select(number => new SectionId($"k{number}"))
            .GroupBy(id => new RecordKey(id.Bytes.Span).Hash).First(ids => ids.Count() == 2).ToList();
        var saves = _sites.Saves;

        foreach (var changed in (int[][])[[0], [1], [0], [1, 0], [0, 1], [1]])
        {
            Array.ForEach(changed, which => _sites.Source.Set(_id, pair[which], new byte[100 * (_sites.Saves + which)]));
            _sites.CompleteRound();
        }

        Assert.Equal((saves + 6, 102), (_sites.Saves, _sites.Mirror.Saved.Peek(_id)!.Count().Count));
    }

    private static void Run(int first, int count) => Assert.All(Enumerable.Range(first, count), seed =>
    {
        var schedule = new MirrorSchedule((ulong)seed);
        using (schedule)
            schedule.Run();
        schedule.CheckMemory();
    });

    private void Fill(byte value)
    {
        for (var section = 0; section < 100; section++)
            _sites.Source.Set(_id, $"{section}", [.. Enumerable.Repeat(value, 200)]);
    }
}
