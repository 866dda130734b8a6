using System.Diagnostics;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Client;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Limits;

/// <summary>Three hosts for one limit of <see cref="LimitTrial"/>, and the client that measures their failovers.</summary>
internal sealed class LimitCluster(TrialSite site, LimitFigures figures, CancellationToken cancel) : IAsyncDisposable
{
    public static readonly SectionId Section = new("state");

    /// <summary>The oldest first: it has Sharding's coordinator, and starts each view.</summary>
    private readonly List<TrialHost> _byAge = [];
    private int _names;

    public IReadOnlyList<TrialHost> Hosts { get; } = TrialHost.Of(site);

    public async Task StartAsync()
    {
        Directory.CreateDirectory(site.Directory);
        foreach (var host in Hosts)
        {
            host.Start();
            await host.ReadyAsync(cancel);
            _byAge.Add(host);
        }
    }

    public static CheckpointClientOptions LocalTo(TrialHost host) => new() { Transport = ClientTransport.Socket, SocketPath = host.Socket, BusyPoll = TimeSpan.Zero };

    public ValueTask<CheckpointClient> ConnectAsync(TrialHost host) => CheckpointClient.ConnectAsync(LocalTo(host), cancel);

    /// <summary>It goes on at another host when its own is killed.</summary>
    public ValueTask<CheckpointClient> ConnectToAnyAsync() => CheckpointClient.ConnectAsync(
        Hosts[0].ClientOptions with { ContactPoints = [.. Hosts.Select(host => host.Address)], BusyPoll = TimeSpan.Zero }, cancel);

    public async Task<int> CountAsync()
    {
        await using var client = await ConnectAsync(Hosts[^1]);
        return (await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel)).Checkpoints;
    }

    /// <returns>The hosts' share of one core while no client calls, and the mean resident size of a host at the end.</returns>
    public async Task<(double Cores, double ResidentBytes)> RestAsync()
    {
        await PassAsync(10);
        var (began, before) = (Stopwatch.GetTimestamp(), Hosts.Sum(host => host.Usage.Cpu.TotalSeconds));
        await PassAsync(30);
        return ((Hosts.Sum(host => host.Usage.Cpu.TotalSeconds) - before) / Stopwatch.GetElapsedTime(began).TotalSeconds, Hosts.Average(host => host.Usage.ResidentBytes));
    }

    /// <summary>Kills the oldest and the youngest host by turns.</summary>
    /// <param name="oldNames">Of checkpoints that exist, if there are any.</param>
    public async Task FailOverAsync(int kills, IEnumerable<CheckpointName> oldNames)
    {
        List<double> delays = [], restarts = [];
        for (var kill = 0; kill < kills; kill++)
        {
            var victim = kill % 2 == 0 ? _byAge[0] : _byAge[^1];
            _byAge.Remove(victim);
            var (write, old, created) = await KillAsync(victim, oldNames.Where(name => IsAtHome(name, victim)).Skip(kill).FirstOrDefault());
            var began = Stopwatch.GetTimestamp();
            victim.Start();
            await victim.ReadyAsync(cancel);
            _byAge.Add(victim);
            restarts.Add(Stopwatch.GetElapsedTime(began).TotalSeconds);
            delays.Add(Math.Max(write, Math.Max(old, created)));
            figures.Say($"kill {kill + 1}, {victim.Name}: no write for {write:0.000} s, old name after {old:0.000} s, new name after {created:0.000} s; ready after {restarts[^1]:0.0} s");
        }

        if (kills == 0)
            return;
        figures.Say($"{kills} failovers: median {delays.Order().ElementAt(kills / 2):0.000} s, worst {delays.Max():0.000} s");
        figures.Figure("slowest restart, s", restarts.Max());
    }

    /// <returns>The longest call of a client that opens, writes, closes and asks for the status all the time, in seconds.</returns>
    public async Task<double> SlowestCallAsync(Task until)
    {
        await using var client = await ConnectAsync(Hosts[1]);
        var slowest = TimeSpan.Zero;
        for (var round = 0; !until.IsCompleted; round++)
        {
            ICheckpoint opened = null!;
            await TimeAsync(async () => opened = await client.OpenOrCreateAsync($"safCkpt=beside-{round % 100}", cancel: cancel));
            await TimeAsync(() => opened.SetAsync(Section, new byte[8], cancel: cancel));
            await TimeAsync(() => opened.CloseAsync(cancel));
            await TimeAsync(async () => await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel));
            await PassAsync(0.05);
        }

        await until;
        return slowest.TotalSeconds;

        async Task TimeAsync(Func<ValueTask> call)
        {
            var began = Stopwatch.GetTimestamp();
            await call();
            slowest = TimeSpan.FromTicks(Math.Max(slowest.Ticks, Stopwatch.GetElapsedTime(began).Ticks));
        }
    }

    public Task PassAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System, cancel);

    public async ValueTask DisposeAsync()
    {
        foreach (var host in Hosts)
            await host.DisposeAsync();
        foreach (var line in Hosts.Where(host => File.Exists(host.LogFile)).SelectMany(host => File.ReadLines(host.LogFile)).Where(line => line.Contains("Z ERROR ", StringComparison.Ordinal)).Take(10))
            figures.Check(false, $"{line}");
    }

    /// <summary>The victim is the primary of the checkpoint that is written, and the home of the names that are opened.</summary>
    /// <returns>Seconds.</returns>
    private async Task<(double Write, double Old, double New)> KillAsync(TrialHost victim, CheckpointName? oldName)
    {
        var (written, fresh) = (NameAt(victim), NameAt(victim));
        await using var client = await ConnectAsync(Hosts.Last(host => host != victim));
        await using (var creator = await ConnectAsync(victim))
            await (await creator.OpenOrCreateAsync(written, cancel: cancel)).CloseAsync(cancel);
        using var over = new CancellationTokenSource();
        var gaps = new GapMeter();
        var writing = WriteAsync(await client.OpenAsync(written, cancel: cancel), gaps, over.Token);
        await PassAsync(0.5);
        gaps.Take();

        var killed = Stopwatch.GetTimestamp();
        victim.Kill();
        var opens = await Task.WhenAll(OpenAsync(() => client.OpenAsync(oldName ?? written, cancel: cancel)), OpenAsync(() => client.OpenOrCreateAsync(fresh, cancel: cancel)));
        await PassAsync(1);
        var gap = gaps.Take();
        await over.CancelAsync();
        await writing;
        await client.UnlinkAsync(written, cancel);
        await client.UnlinkAsync(fresh, cancel);
        return (gap.Longest.TotalSeconds, opens[0], opens[1]);

        async Task<double> OpenAsync(Func<ValueTask<ICheckpoint>> open)
        {
            await using var opened = await open();
            return Stopwatch.GetElapsedTime(killed).TotalSeconds;
        }
    }

    private async Task WriteAsync(ICheckpoint checkpoint, GapMeter gaps, CancellationToken over)
    {
        await using var _ = checkpoint;
        while (!over.IsCancellationRequested)
        {
            await checkpoint.SetAsync(Section, new byte[8], cancel: cancel);
            gaps.Acknowledged();
            await PassAsync(0.001);
        }
    }

    private CheckpointName NameAt(TrialHost home)
    {
        while (true)
            if (new CheckpointName($"safCkpt=probe-{++_names}") is var name && IsAtHome(name, home))
                return name;
    }

    private bool IsAtHome(CheckpointName name, TrialHost home) => CheckpointHome.Of(name, Hosts.Select(host => new HostId(host.Address, 0)))!.Address == home.Address;
}
