namespace Checkpoint.Trials.Peers;

/// <summary>The same load on our hosts and on Redis, one after the other, row by row, in several rounds: what else the machine does hits both.</summary>
public sealed class PeerTrial(TrialOptions options) : Trial(options)
{
    /// <summary>In the first rounds hosts compile what those that have run for a while have compiled: with one only, a row alone was still a third slower in the second.</summary>
    private const int WarmRounds = 3;

    private readonly PeerOptions _peers = PeerOptions.Of(options.Number("rounds"), options.Text("row"), options.Program(""), options.Site);
    private bool _isPeerValkey;

    protected override async Task RunScenarioAsync()
    {
        _isPeerValkey = await RedisServers.NameOfAsync(_peers.RedisServer, Cancel) == "Valkey";
        var report = new PeerReport([.. _peers.Rows.Where(row => row.Operation != PeerOperation.Memory)]);
        foreach (var rows in _peers.Rows.GroupBy(row => row.Setup))
            await ScopeAsync(() => CompareAsync(rows.Key, [.. rows], report));
        if (!Options.Has("json"))
            report.WriteText(Options.Output);
        else
            report.WriteJson(Console.OpenStandardOutput());
    }

    private async Task CompareAsync(PeerSetup setup, List<PeerRow> rows, PeerReport report)
    {
        var tls = setup == PeerSetup.Tls ? new TrialCertificates(Path.GetFullPath(Path.Combine(Site.Directory, "certificates"))) : null;
        var plain = Site.In($"{setup}").With(setup == PeerSetup.NoPolling ? ["checkpoint.agent.busy-poll=0"] : []);
        await StartAsync(CreateHosts(tls?.On(plain.With(tls.SettingOf("node")), "127.0.0.1") ?? plain));
        var redis = Own(await RedisServers.StartAsync(_peers.RedisServer, Path.Combine(Site.Directory, "redis"), Cancel, tls: tls));
        var valkey = _peers.ValkeyServer is { } program
            ? Own(await RedisServers.StartAsync(program, Path.Combine(Site.Directory, "valkey"), Cancel, tls: tls))
            : null;
        await ExpectOneViewAsync(Site.StartPatience);
        await MeasureAsync(rows, report, service => service == PeerService.Valkey ? valkey! : redis);
    }

    /// <summary>Not Valkey where many WAITs stand on one connection: it takes more than a minute to answer them.</summary>
    private IEnumerable<PeerService> ServicesOf(PeerRow row)
    {
        if (row is { Client: PeerClient.DotNet, Clients: > 1, Operation: PeerOperation.SyncWrite })
            return _isPeerValkey ? row.Services.Except([PeerService.Redis]) : row.Services;
        return _peers.ValkeyServer is not null && row.Services.Contains(PeerService.Redis) ? row.Services.Append(PeerService.Valkey) : row.Services;
    }

    private async Task MeasureAsync(List<PeerRow> rows, PeerReport report, Func<PeerService, RedisServers> serversOf)
    {
        Dictionary<PeerClient, IPeerMeter> meters = new()
        {
            [PeerClient.C] = new NativeMeter(_peers.Measure, Hosts[0], serversOf),
            [PeerClient.DotNet] = new ManagedMeter(Hosts[0], serversOf),
        };
        var timed = rows.Where(row => row.Operation != PeerOperation.Memory).ToList();
        foreach (var row in rows.Except(timed)) // First: no server has freed anything yet that it could reuse.
            foreach (var service in ServicesOf(row))
                report.AddMemory(row, service, await (service == PeerService.Checkpoint
                    ? MemoryMeter.OfHostsAsync(row, Hosts, Cancel)
                    : MemoryMeter.OfServersAsync(row, serversOf(service), Cancel)));
        for (var round = 1 - WarmRounds; round <= _peers.Rounds; round++)
            foreach (var row in timed)
            {
                var told = new List<string>();
                foreach (var service in ServicesOf(row))
                {
                    // A name of its own: the checkpoint of the round before may still be going.
                    var name = string.Create(CultureInfo.InvariantCulture, $"safCkpt={row.Name}-{round}");
                    var before = CpuOf(service);
                    var sample = await meters[row.Client].MeasureAsync(row, service, name, Cancel);
                    sample = sample.WithCpu(CpuOf(service) - before, PeerOptions.Duration);
                    if (round > 0)
                        report.Add(row, service, sample);
                    told.Add($"{service} {PeerReport.TextOf(row, sample)}");
                }

                Console.Error.WriteLine(
                    $"round {round}/{_peers.Rounds}{(round <= 0 ? " (does not count)" : "")}  {row.Name,-24}{string.Join("   ", told)}");
            }

        TimeSpan CpuOf(PeerService service) => service == PeerService.Checkpoint ? TrialHost.CpuOf(Hosts) : serversOf(service).Cpu;
    }
}
