using Checkpoint.Actors.Checkpoints;

namespace Checkpoint.Trials;

public abstract partial class Trial
{
    private int _names;

    protected TrialSite Site => Options.Has("postgresql") ? Options.Site.WithPostgreSql(Options.Text("postgresql")) : Options.Site;

    /// <summary>The cluster that was created last.</summary>
    protected IReadOnlyList<TrialHost> Hosts { get; set; } = [];

    protected IEnumerable<TrialHost> EndedHosts => Hosts.Where(host => host.ExitCode is not null);

    protected IEnumerable<string> LogLines => Hosts.Select(host => host.LogFile).Where(File.Exists).SelectMany(File.ReadLines);

    /// <param name="places">By default three on loopback.</param>
    protected IReadOnlyList<TrialHost> CreateHosts(TrialSite site, IReadOnlyList<TrialPlace>? places = null)
    {
        Hosts = [.. TrialHost.Of(site, places ?? TrialPlace.OnLoopback(TrialSite.Hosts)).Select(Own)];
        return Hosts;
    }

    /// <summary>Starts them all at once, and waits until they are ready.</summary>
    protected Task StartAsync(params IEnumerable<TrialHost> hosts) => Task.WhenAll(hosts.Select(host =>
    {
        host.Start();
        return host.ReadyAsync(Cancel);
    }));

    /// <summary>One at a time, so that their ages are known and the running hosts keep a core.</summary>
    protected async Task StartInTurnAsync(IEnumerable<TrialHost> hosts)
    {
        foreach (var host in hosts)
            await StartAsync(host);
    }

    protected async Task LeaveAsync(TrialHost host)
    {
        var exitCode = await host.LeaveAsync(Cancel);
        if (exitCode != 0)
            Report.Fault($"{host.Name} has left with exit code {exitCode}");
    }

    /// <summary>Kills or pauses a host or relay, and waits. The caller resumes it.</summary>
    protected Task InterruptAsync(TrialHost host, bool isKill, TimeSpan time)
    {
        Report.Say($"{(isKill ? "kill" : "pause")} {host.Name} for {time.TotalSeconds:0.0} s");
        if (isKill)
            host.Kill();
        else
            host.Stop();
        return PauseAsync(time);
    }

    protected async Task ExpectOneViewAsync(TimeSpan limit)
    {
        var disagreement = await ClusterView.DisagreementAsync(Hosts, limit, Cancel);
        if (disagreement is not null)
            Report.Fault(disagreement);
    }

    protected void ExpectNoErrorInLogs()
    {
        foreach (var line in LogLines.Where(line => line.Contains("Z ERROR ", StringComparison.Ordinal)))
            Report.Fault(line);
    }

    /// <summary>The client lasts until the end of the scope.</summary>
    protected async Task<CheckpointClient> ConnectAsync(CheckpointClientOptions contact) =>
        Own(await CheckpointClient.ConnectAsync(contact, Cancel));

    /// <returns>Null if there is no such checkpoint.</returns>
    protected async Task<TrialHost?> PrimaryOfAsync(CheckpointName name)
    {
        var all = await Hosts[0].AskAsync<SessionProtocol.CheckpointList>(new SessionProtocol.ListCheckpoints(), Cancel);
        var primary = all.Rows.FirstOrDefault(row => row.Name.Equals(name))?.Orderer;
        return primary is null ? null : Hosts.Single(host => host.Name == primary || host.Address == primary);
    }

    protected bool IsAtHome(CheckpointName name, TrialHost home) =>
        CheckpointHome.Of(name, Hosts.Select(host => new HostId(host.Address, 0)))!.Address == home.Address;

    /// <summary>An unused name, whose entity will run on that host.</summary>
    protected CheckpointName NewNameAt(TrialHost home)
    {
        _names++;
        var name = new CheckpointName($"safCkpt=probe-{_names}");
        return IsAtHome(name, home) ? name : NewNameAt(home);
    }
}
