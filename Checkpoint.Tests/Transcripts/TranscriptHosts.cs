using Checkpoint.Actors.Map;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Store;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Transcripts;

/// <summary>
/// Hosts, their network, journal and time, for rules and not for chance: a message takes one millisecond, a row of the journal two, and whoever writes the
/// transcript says what is lost, held back or dead. The same transcript gives the same lines on every machine.
/// </summary>
internal sealed class TranscriptHosts
{
    private const long Millisecond = TranscriptTime.Millisecond;

    /// <summary>All hosts report that they speak it, because a host must not rely on the others to keep it out of an old view.</summary>
    private const int Earliest = 1;

    public static readonly MachineOptions Options = new()
    {
        TickInterval = 5 * Millisecond,
        Heartbeat = 75 * Millisecond,
        Detection = 275 * Millisecond,
        Lease = 500 * Millisecond,
        BytesMax = 1024 * 1024,
        IncarnationsMax = 100,
        StoreIdle = 3_000 * Millisecond,
        JournalPatience = 5_000 * Millisecond,
        ArrivalPatience = 0,
        UnreachablePatience = 1_000 * Millisecond,
        IdleAfter = 3_600_000 * Millisecond,
        GatherAfter = 2,
        GatherInterval = 20 * Millisecond,
        TombstoneTime = 10_000 * Millisecond,
    };

    private readonly TranscriptTime _time = new();
    private readonly List<(TranscriptHost From, TranscriptHost To, HostMessage Message)> _held = [];
    private readonly List<MachineOutput> _outputs = [];
    private readonly List<View> _rows = [];
    private readonly Dictionary<string, TranscriptDisk> _disks = [];
    private MachineOptions _options = Options;

    public long Time => _time.Now;

    public long Wall => _time.Wall;

    /// <summary>Every run, in the order of their starts.</summary>
    public List<TranscriptHost> All { get; } = [];

    public IEnumerable<TranscriptHost> Alive => All.Where(host => host.IsAlive);

    /// <summary>Hosts that cannot reach the journal.</summary>
    public HashSet<string> WithoutJournal { get; } = [];

    /// <summary>Who hears nothing from whom.</summary>
    public HashSet<(string From, string To)> Cuts { get; } = [];

    /// <summary>What a message takes beyond its millisecond.</summary>
    public Dictionary<(string From, string To), long> Delays { get; } = [];

    /// <summary>By how much each host's wall clock is ahead.</summary>
    public Dictionary<string, long> WallOffsets { get; } = [];

    /// <summary>What each host's next run finds in its data directory.</summary>
    public Dictionary<string, Departures> Departures { get; } = [];

    /// <summary>Hosts whose gossip a firewall drops, while their other messages pass.</summary>
    public HashSet<string> Firewalled { get; } = [];

    /// <summary>What becomes of a message on its way.</summary>
    public Func<TranscriptHost, TranscriptHost, HostMessage, Fate> FateOf { get; set; } = (_, _, _) => Fate.Arrives;

    /// <summary>Whether a message never leaves its link.</summary>
    public Func<TranscriptHost, TranscriptHost, HostMessage, bool> IsStuck { get; set; } = (_, _, _) => false;

    /// <summary>Told of what a host answers and says to its actors.</summary>
    public Action<TranscriptHost, MachineOutput> Told { get; set; } = (_, _) => { };

    internal enum Fate
    {
        Arrives,
        IsLost,
        IsHeld,

        /// <summary>It arrives, and once more when what is held does.</summary>
        IsCopied,
    }

    public TranscriptHost Running(string name) =>
        Alive.FirstOrDefault(host => host.Name == name) ?? throw new FormatException($"no host {name} runs");

    public TranscriptHost Start(string name, bool isOld = false)
    {
        var store = _options.Levels.AnySaved ? DiskOf(name).Open() : null;
        var health = _options.Health with { Departures = Departures.GetValueOrDefault(name, _options.Health.Departures) };
        var options = _options with { Health = health };
        var host = new TranscriptHost(name, 1 + All.Count(other => other.Name == name), options, store)
        {
            IsMember = health.Wait == 0,
            Release = isOld ? new("old", Earliest, options.FirstProtocol) : new("new", Earliest, HostProtocol.Version),
        };
        All.Add(host);
        Tick(host);
        TellMembers();
        return host;
    }

    /// <summary>Hosts that start from now on treat the journal as one in a database server.</summary>
    public void UseDatabaseServer() => _options = Options with { JournalLook = 1_000 * Millisecond, JournalSettling = 2_000 * Millisecond };

    /// <summary>For the hosts that start from now on.</summary>
    public void Configure(Func<MachineOptions, MachineOptions> change) => _options = change(_options);

    /// <summary>Hosts that start from now on found a cluster with that protocol, and speak no older one.</summary>
    public void SpeakFrom(int protocol) => _options = _options with { FirstProtocol = protocol, OldestProtocol = protocol };

    public void LetReplicasIdle() => _options = _options with { IdleAfter = 100 * Millisecond };

    /// <summary>Hosts that start from now on save every checkpoint at that level.</summary>
    public void UseStores(SaveLevel level) => _options = _options with { Levels = new(level, []) };

    public TranscriptDisk DiskOf(string name) => _disks.TryGetValue(name, out var disk) ? disk : _disks[name] = new(name);

    /// <summary>A failover of the database: the newest rows are gone.</summary>
    public void LoseRows(int count) => _rows.RemoveRange(Math.Max(0, _rows.Count - count), Math.Min(count, _rows.Count));

    /// <summary>Cluster gossip: who lives is a member.</summary>
    public void TellMembers()
    {
        HostId[] up = [.. Alive.Where(host => host.IsMember).Select(host => host.Id)];
        foreach (var host in Alive.Where(host => host.IsMember).ToArray())
        {
            var unreachable = Alive.Where(other => other != host && Firewalled.Overlaps([host.Name, other.Name])).Select(other => other.Id);
            Step(host, new MachineInput.Membership(up, [.. unreachable]) { Releases = Alive.ToDictionary(one => one.Id, one => one.Release) });
        }
    }

    public void Step(TranscriptHost host, MachineInput input) => Do(host, () => Take(host, input));

    public void Pass(long time) => _time.Pass(time);

    public void GoOn(TranscriptHost host)
    {
        host.IsStopped = false;
        while (!host.IsStopped && host.Waiting.TryDequeue(out var action))
            action();
    }

    /// <summary>Connections to it break, which everybody sees; the kernel knows more only of its own machine.</summary>
    public void End(TranscriptHost host, bool isNear)
    {
        (host.IsAlive, host.IsNear) = (false, isNear);
        foreach (var other in Alive.ToArray())
            if (isNear)
                Step(other, new MachineInput.Suspect(host.Id));
    }

    /// <summary>All connections with it end, at both sides.</summary>
    public void Reset(TranscriptHost host)
    {
        foreach (var other in Alive.Where(other => other != host).ToArray())
        {
            Step(other, new MachineInput.Suspect(host.Id));
            Step(host, new MachineInput.Suspect(other.Id));
        }
    }

    /// <summary>What was held back arrives now.</summary>
    public void Deliver(Func<HostMessage, bool> isMeant)
    {
        foreach (var (from, to, message) in _held.Where(held => isMeant(held.Message)))
            Arrive(from, to, message);
        _held.RemoveAll(held => isMeant(held.Message));
    }

    public void At(long delay, Action action) => _time.At(delay, action);

    private void Tick(TranscriptHost host)
    {
        if (!host.IsAlive)
            return;
        if (!host.IsStopped && host.ClockAt(Time) >= host.Machine.NextTickAt)
            Step(host, MachineInput.Tick.Instance);
        At(Options.TickInterval, () => Tick(host));
    }

    private static void Do(TranscriptHost host, Action action)
    {
        if (!host.IsAlive)
            return;
        if (host.IsStopped)
            host.Waiting.Enqueue(action);
        else
            action();
    }

    private void Take(TranscriptHost host, MachineInput input)
    {
        _outputs.Clear();
        host.Machine.Step(input, host.ClockAt(Time), Wall + WallOffsets.GetValueOrDefault(host.Name), _outputs);
        host.Machine.Verify();
        foreach (var output in _outputs.ToArray())
            CarryOut(host, output);
    }

    private void CarryOut(TranscriptHost host, MachineOutput output)
    {
        switch (output)
        {
            case MachineOutput.Send send when All.Find(other => other.Id == send.To) is { } to:
                Transmit(host, to, send.Message);
                break;
            case MachineOutput.Continue:
                At(Millisecond, () => Step(host, MachineInput.Continue.Instance));
                break;
            case MachineOutput.ReadViews:
                At(2 * Millisecond, () => Step(host, WithoutJournal.Contains(host.Name) ? MachineInput.JournalAway.Instance : new MachineInput.ViewRow(_rows.LastOrDefault()) { Kept = [.. _rows] }));
                break;
            case MachineOutput.AppendView append:
                At(2 * Millisecond, () => Append(host, append.Row, append.After));
                break;
            case MachineOutput.Map { Message: SectionMapProtocol.Save save }:
                UseDisk(host, disk => disk.CommitsHang ? null : new MachineInput.Stored(disk.Commit(save.Changes)));
                break;
            case MachineOutput.AppendRedo append:
                host.RedoBatches.Enqueue(append.Batch);
                UseDisk(host, disk => new MachineInput.RedoAppended(1, disk.Append(host.RedoBatches.Dequeue())));
                break;
            case MachineOutput.Probe probe when All.Find(other => other.Id == probe.Host) is { IsAlive: false, IsNear: true }:
                At(Millisecond, () => Step(host, new MachineInput.KnownDead(probe.Host, "the kernel says so")));
                break;
            case MachineOutput.Probe probe when Alive.FirstOrDefault(other => other.Id == probe.Host) is { } other && !Cuts.Contains((host.Name, other.Name)) && !Cuts.Contains((other.Name, host.Name)):
                At(Millisecond, () => Step(host, new MachineInput.Listens(probe.Host)));
                break;
            default:
                Told(host, output);
                break;
        }
    }

    /// <summary>Takes a millisecond, or until the disk works again. It is lost if the host dies before that.</summary>
    private void UseDisk(TranscriptHost host, Func<TranscriptDisk, MachineInput?> write) => At(Millisecond, () => Do(host, () =>
    {
        if (DiskOf(host.Name) is { Hangs: false } disk && write(disk) is { } result)
            Take(host, result);
        else
            UseDisk(host, write);
    }));

    private void Append(TranscriptHost host, View row, long after)
    {
        if (WithoutJournal.Contains(host.Name))
        {
            Step(host, MachineInput.JournalAway.Instance);
            return;
        }

        var won = after == (_rows.LastOrDefault()?.Number ?? 0);
        if (won)
            _rows.Add(row);
        Step(host, (_rows.LastOrDefault()?.Number ?? 0) < row.Number
            ? MachineInput.JournalAway.Instance
            : new MachineInput.ViewAppended(row.Number, won, _rows[^1]) { Kept = [.. _rows] });
    }

    private void Transmit(TranscriptHost from, TranscriptHost to, HostMessage message)
    {
        if (Cuts.Contains((from.Name, to.Name)) || IsStuck(from, to, message))
            return;
        var fate = FateOf(from, to, message);
        if (fate is Fate.Arrives or Fate.IsCopied)
            Arrive(from, to, message);
        if (fate is Fate.IsHeld or Fate.IsCopied)
            _held.Add((from, to, message));
    }

    private void Arrive(TranscriptHost from, TranscriptHost to, HostMessage message) =>
        At(Millisecond + Delays.GetValueOrDefault((from.Name, to.Name)), () => Step(to, new MachineInput.FromHost(from.Id, message)));
}
