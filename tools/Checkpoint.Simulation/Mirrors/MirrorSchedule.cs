using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Mirror;
using Checkpoint.Actors.Store;

namespace Checkpoint.Simulation;

/// <summary>
/// Two senders and a mirror, with a network that loses, repeats and reorders their messages. After each save it loads the store, which must
/// have each checkpoint as of one snapshot, and all that the lag promises.
/// </summary>
internal sealed class MirrorSchedule : IDisposable
{
    private const int Events = 150;
    private const int StepBytes = 4096;

    private readonly ContentMemory _memory = new() { PartBytes = 2048, IsPoisoned = true };
    private readonly SimRandom _random;
    private readonly SenderMachine[] _senders = [new(StepBytes), new(StepBytes)];
    private readonly List<object> _network = [];

    /// <summary>What the first site had at each acknowledgement. The index is the mirror's clock.</summary>
    private readonly List<Dictionary<IncarnationId, long>> _history = [];
    private List<MapEntry> _map = [];
    private SenderMachine _sender;
    private RoundSnapshots? _snapshots;

    public MirrorSchedule(ulong seed)
    {
        _random = new(seed);
        Source = new(_random, _memory);
        Mirror = Files.Start(_memory);
        _sender = _senders[0];
    }

    public SimSource Source { get; }

    public SimMirrorFiles Files { get; } = new();

    public MirrorMachine Mirror { get; private set; }

    /// <summary>Changes an update of the map on its way.</summary>
    public Func<MapEntry, MapEntry> Tamper { get; set; } = entry => entry;

    public long SentBytes { get; private set; }

    public int Saves { get; private set; }

    /// <exception cref="InvalidOperationException">A property does not hold.</exception>
    public void Run()
    {
        Source.IsBusy = true;
        Join();
        for (var count = 0; count < Events; count++)
        {
            try
            {
                Happen(_random.Below(100));
            }
            catch (IOException)
            {
                Acknowledge(); // The disk has failed, and the mirror goes on in memory.
            }

            Mirror.Verify();
            Array.ForEach(_senders, sender => sender.Verify());
        }

        Source.IsBusy = false;
        Files.Disk.IsFull = false;
        Join();
        CompleteRound();
        Require(CheckStore().ToHashSet().SetEquals(Source.Sequences), "after the faults the mirror has the first site's content");
    }

    /// <summary>Each join has new actor systems, so no earlier message arrives.</summary>
    public void Join(int sender = 0)
    {
        _network.Clear();
        _map = [.. Mirror.Join(), new(StepHead.Key, MirrorBucket.Empty)];
        _sender = _senders[sender];
        _sender.OnJoin([.. _map.SkipLast(1).Select(entry => entry.Value.Digest)]);
        _snapshots = new(_sender, Source);
        Acknowledge();
    }

    public void RestartMirror()
    {
        Mirror.Dispose();
        Mirror = Files.Start(_memory);
        Join();
        if (Mirror.Round is not null)
            CheckStore();
    }

    /// <summary>The first site is lost, with what its senders have kept.</summary>
    public void RestartSenders()
    {
        for (var index = 0; index < _senders.Length; index++)
        {
            _senders[index].Dispose();
            _senders[index] = new(StepBytes);
        }

        Join();
    }

    public void CompleteRound()
    {
        for (var before = Saves; Saves == before;)
        {
            Require(_network.Count > 0, "a round ends if no message is lost");
            Deliver();
        }
    }

    public void Deliver()
    {
        var message = _random.Pick(_network);
        if (_random.Chance(0.8))
            _network.Remove(message);
        if (message is StepAck ack)
            OnAck(ack);
        else
            OnDelta((MapEntry)message);
    }

    public void Dispose()
    {
        Array.ForEach(_senders, sender => sender.Dispose());
        Mirror.Dispose();
        Source.Dispose();
    }

    /// <summary>Call it after <see cref="Dispose"/>.</summary>
    public void CheckMemory() => Require(_memory.Bytes == 0, "all blocks are freed");

    private static void Require(bool holds, string property)
    {
        if (!holds)
            throw new InvalidOperationException($"It does not hold that {property}.");
    }

    private void Happen(int dice)
    {
        switch (dice)
        {
            case < 4:
            case var _ when _network.Count == 0:
                Join(_random.Pick([0, 0, 1]));
                break;
            case < 6:
                _network.Remove(_random.Pick(_network));
                break;
            case < 7:
                RestartMirror();
                break;
            case < 8:
                RestartSenders();
                break;
            case < 16:
                Files.Disk.IsFull = dice < 10;
                break;
            case < 50:
                Source.Change();
                break;
            default:
                for (var count = _random.Below(12); count > 0 && _network.Count > 0; count--)
                    Deliver();
                break;
        }
    }

    private void Acknowledge()
    {
        _network.Add(Mirror.Acknowledge(now: _history.Count));
        _history.Add(Source.Sequences);
    }

    private void OnAck(StepAck ack)
    {
        var isAwaited = _sender.OnAcknowledged(ack);
        if (!isAwaited)
            return;
        if (_sender.IsBetweenRounds)
        {
            _snapshots!.Take();
            _sender.BeginRound(Source.Cluster, _history.Count);
        }

        var step = _sender.NextStep();
        SentBytes += step.Sum(entry => ((BucketDelta)entry.Value.Delta!).Changes.Length);
        _network.AddRange(step.Select(Tamper));
    }

    private void OnDelta(MapEntry sent)
    {
        _map[sent.Key] = sent with { Value = (MirrorBucket)_map[sent.Key].Value.MergeDelta(sent.Value.Delta!) };
        var isWhole = Mirror.OnMerged(_map[sent.Key]);
        if (!isWhole)
            return;
        var before = Mirror.Round;
        Mirror.OnDeleted(Mirror.FindGone().Where(Source.RecordedDeletions.Contains));
        Mirror.Save();
        if (Mirror.Round != before)
        {
            Saves++;
            CheckStore();
        }

        Acknowledge();
    }

    /// <returns>The sequence of each stored checkpoint.</returns>
    private Dictionary<IncarnationId, long> CheckStore()
    {
        var contents = new ContentStore(Files.Disk).Load(_memory)!;
        var sequences = contents.Checkpoints.ToDictionary(stored => stored.State.Incarnation, stored => stored.Table.Sequence);
        foreach (var (state, table, _) in contents.Checkpoints)
        {
            using var stored = table.Snapshot();
            var sent = Source.Fingerprints[(state.Incarnation, table.Sequence)];
            Require(SimSource.FingerprintOf(stored.Parts) == sent, "a stored checkpoint is as after one of its writes");
            Require(SimSource.FingerprintOf(Mirror.Saved.Peek(state.Incarnation)!.Parts) == sent, "the mirror reads what it has stored");
        }

        contents.Release();
        var promised = _history[(int)Mirror.Round!.AskedAt].IntersectBy(Source.Sequences.Keys.Except(Source.Quarantined.Keys), one => one.Key);
        Require(promised.All(one => sequences.GetValueOrDefault(one.Key, -1) >= one.Value), "the store has all that the lag promises");
        return sequences;
    }
}
