using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Trials.Sickness;

/// <summary>
/// Runs each case on new machines as in production: TLS, stores, etcd, the default times, and a supervisor that restarts the hosts.
/// A Redis client creates keys all the time, and in the end every host must have each acknowledged one.
/// </summary>
public abstract class SupervisedTrial(TrialOptions options) : RedisTrial(options)
{
    protected const int LinkPort = 4710;

    /// <summary>Above the longest probation.</summary>
    private static readonly TimeSpan ReturnPatience = TimeSpan.FromMinutes(10);

    private readonly Stack<BadLinks.Repair> _repairs = new();
    private int _machines;
    private RespClient? _client;

    protected override IReadOnlyList<int> Ports { get; } = [.. Enumerable.Repeat(6379, 5)];

    protected override IReadOnlyList<TrialPlace> Places => PartitionNetwork.RedisPlaces(_machines, Options.Certificates, Ports[0]);

    protected abstract IReadOnlyList<Scenario> Cases { get; }

    protected EtcdMembers Etcd { get; private set; } = null!;

    protected HostKeeper Keeper { get; private set; } = null!;

    protected WriteProbe Probe { get; private set; } = null!;

    /// <summary>The index of the host that the client uses.</summary>
    protected int ClientAt { get; private set; }

    /// <summary>The hosts of each view so far.</summary>
    protected List<string[]> Views =>
    [
        .. from line in LogLines
           let parts = line.Split(" adopted view ")
           where parts.Length == 2
           let view = parts[1].Split([' ', '[', ']', ','], StringSplitOptions.RemoveEmptyEntries)
           group view[1..] by int.Parse(view[0], CultureInfo.InvariantCulture) into copies
           orderby copies.Key
           select copies.First(),
    ];

    /// <summary>The runs that were evicted or have left.</summary>
    protected List<string> Departed => [.. Views.SelectMany(view => view).Except(Views[^1])];

    protected List<string> AcknowledgedKeys => [.. Probe.Acknowledged.Select(number => $"key{number}")];

    protected static async Task<long> CountMissingAsync(Task<RespClient> connecting, List<string> keys)
    {
        using var client = await connecting;
        var counts = await client.PipelineAsync([.. keys.Chunk(100).Select(some => (string[])["EXISTS", .. some])]);
        return keys.Count - counts.Sum(count => count.Number);
    }

    protected override async Task RunScenarioAsync()
    {
        foreach (var chosen in Options.Choice("cases", Cases, one => one.Name))
            await StepAsync(chosen.Name, () => RunCaseAsync(chosen));
    }

    protected void Check(bool holds, string text) => Report.Check(holds, holds ? $"{Report.Step}: {text}" : text);

    /// <summary>The fault lasts until the case ends, or until <see cref="RepairAsync"/>.</summary>
    protected async Task InjectAsync(Task<BadLinks.Repair> fault) => _repairs.Push(await fault);

    protected async Task RepairAsync()
    {
        while (_repairs.Count > 0)
            await _repairs.Pop()();
    }

    protected async Task<BadLinks.Repair> CutAsync(Partition cut)
    {
        await PartitionNetwork.CutAsync(cut, Cancel);
        return () => PartitionNetwork.HealAsync(cut, Cancel);
    }

    protected Task AllReturnAsync() => Wait.ForAsync("the return of all hosts", AreAllWholeAsync, ReturnPatience, Cancel);

    /// <summary>Drops the packets of a machine's connections at these ports for a moment, and resets them.</summary>
    protected static Task ResetAsync(int machine, params int[] ports)
    {
        var filter = string.Join(" or ", ports.Select(port => $"sport = :{port} or dport = :{port}"));
        return BadLinks.DropAndResetAsync(machine, $"( {filter} )");
    }

    protected void ExpectNobodyLeft() => Check(Departed.Count == 0, $"{Departed.Count} hosts have left");

    protected async Task SetLargeAsync(int host, int bytes)
    {
        using var client = await ConnectAsync(host);
        var reply = await client.CallAsync("SET", "large", new string('x', bytes));
        if (reply.Kind != '+')
            Report.Fault($"a SET of {bytes} bytes got {reply}");
    }

    /// <summary>For a large write that may fail. A host that does not serve closes its clients' connections.</summary>
    protected async Task TrySetLargeAsync()
    {
        using var client = await ConnectAsync(0);
        try
        {
            Report.Say($"{Report.Step}: a large SET gets {await client.CallAsync("SET", "large", new string('x', 100_000))}");
        }
        catch (IOException)
        {
            Report.Say($"{Report.Step}: a large SET loses its connection");
        }
    }

    private async Task RunCaseAsync(Scenario chosen)
    {
        await StartClusterAsync(chosen);
        ClientAt = chosen.ClientAt;
        await chosen.BeforeWrites();
        await ScopeAsync(() => RunUnderWritesAsync(chosen));
        _client?.Dispose();
        _client = null;
        await chosen.AfterWrites();
    }

    private async Task RunUnderWritesAsync(Scenario chosen)
    {
        Probe = Own(new WriteProbe(TrySetAsync));
        await PauseAsync(6); // The delays of the start leave the hosts' means.
        try
        {
            await chosen.Run();
        }
        finally
        {
            await RepairAsync();
        }

        var seconds = await SecondsOfAsync(AllReturnAsync);
        var acknowledged = AcknowledgedKeys;
        var lost = await Task.WhenAll(Hosts.Select((_, index) => CountMissingAsync(ConnectAsync(index), acknowledged)));
        Check(lost.Sum() == 0, $"all hosts serve {seconds:0} s after the repair, and lack {lost.Sum()} of {acknowledged.Count} writes");
    }

    private async Task StartClusterAsync(Scenario chosen)
    {
        _machines = chosen.Hosts;
        var site = Site.In(chosen.Name).With("checkpoint.store.level=background", $"checkpoint.link.port={LinkPort}");
        Etcd = Own(PartitionNetwork.Etcd(Options.Certificates, site.Directory, [1, 2, 3]));
        await Etcd.StartAsync(Cancel);
        CreateRedisHosts(Options.Certificates.On(site, PartitionNetwork.OwnAddress) with { Journal = Etcd.Settings, HasProbation = true });
        if (chosen.HasFaultyDisk)
            Hosts[^1].Command = ["env", $"LD_PRELOAD={Path.GetFullPath(Options.Program("disk.so"))}", .. site.HostCommand];
        if (chosen.HasSmallDisk)
        {
            var data = Directory.CreateDirectory(Path.GetDirectoryName(Hosts[^1].StoreDirectory)!);
            await ProgramRun.TextOfAsync("", ["mount", "-t", "tmpfs", "-o", "size=96m,mode=750", "tmpfs", data.FullName], Cancel);
        }

        await StartInTurnAsync(Hosts);
        Keeper = Own(new HostKeeper(Hosts, Report.Fault));
        Keeper.ExpectFailedStarts();
        Keeper.Begin();
        await SetLargeAsync(host: 0, 100_000); // That host becomes the primary, and opens its connections for large messages.
    }

    /// <summary>A connection that has ended is replaced for the next write.</summary>
    private async Task<bool> TrySetAsync(int number)
    {
        try
        {
            _client ??= await ConnectAsync(ClientAt);
            return await _client.CallAsync("SET", $"key{number}", "1") is { Kind: '+' };
        }
        catch (IOException)
        {
            _client?.Dispose();
            _client = null;
            return false;
        }
    }

    private async Task<bool> AreAllWholeAsync() =>
        Hosts.All(host => host.IsReady) && (await ClusterView.WholeAsync(Hosts, Cancel)).Count == Hosts.Count;

    protected sealed record Scenario(string Name, Func<Task> Run)
    {
        public int Hosts { get; init; } = 3;

        /// <inheritdoc cref="SupervisedTrial.ClientAt"/>
        public int ClientAt { get; init; }

        public Func<Task> BeforeWrites { get; init; } = () => Task.CompletedTask;

        public Func<Task> AfterWrites { get; init; } = () => Task.CompletedTask;

        /// <summary>Of the youngest host.</summary>
        public bool HasFaultyDisk { get; init; }

        /// <summary>The data directory of the youngest host is a file system of its own.</summary>
        public bool HasSmallDisk { get; init; }
    }
}
