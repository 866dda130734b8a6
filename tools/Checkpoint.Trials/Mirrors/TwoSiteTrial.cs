using System.Diagnostics;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Trials.Mirrors;

/// <summary>Three hosts with stores and TLS, and a fourth machine behind 100 Mbit/s and a round trip of 50 ms, which has their mirror.</summary>
public abstract class TwoSiteTrial(TrialOptions options) : RedisTrial(options)
{
    protected const int FarMachine = 4;

    protected static readonly Partition Cut = Partition.Between([FarMachine], [1, 2, 3]);

    private static readonly TimeSpan CopyPatience = TimeSpan.FromMinutes(30);

    private CheckpointClient? _mirrorClient;
    private BadLinks.Repair? _widen;

    protected override IReadOnlyList<int> Ports { get; } = [6379, 6379, 6379];

    protected override IReadOnlyList<TrialPlace> Places => PartitionNetwork.RedisPlaces(TrialSite.Hosts, Options.Certificates, Ports[0]);

    protected TrialHost Mirror { get; private set; } = null!;

    /// <summary>Has the mirror's store and the files beside it.</summary>
    protected string MirrorFolder => Path.Combine(Path.GetDirectoryName(Mirror.Socket)!, "mirror");

    protected abstract Task RunSitesAsync();

    protected override async Task RunScenarioAsync()
    {
        var repair = await BadLinks.DelayAsync(FarMachine, milliseconds: 50, Site.Directory);
        try
        {
            await SetLinkAsync(megabits: 100);
            await RunSitesAsync();
        }
        finally
        {
            await repair();
        }
    }

    protected async Task SetLinkAsync(int megabits)
    {
        await (_widen?.Invoke() ?? Task.CompletedTask);
        _widen = await BadLinks.NarrowAsync(FarMachine, 1000 * megabits);
    }

    /// <summary>Its etcd has one member, which no trial ends.</summary>
    protected async Task CreateFirstSiteAsync(string name, params string[] settings)
    {
        var site = Site.In(name).With(["checkpoint.store.level=background", .. settings]);
        var etcd = Own(PartitionNetwork.Etcd(Options.Certificates, site.Directory, [1]));
        await etcd.StartAsync(Cancel);
        CreateRedisHosts(Options.Certificates.On(site, PartitionNetwork.OwnAddress) with { Journal = etcd.Settings });
        Mirror = Own(Hosts[0].Mirror(PartitionNetwork.Places(FarMachine, Options.Certificates)[^1]));
    }

    protected async Task StartMirrorAsync()
    {
        await StartAsync(Mirror);
        _mirrorClient = await ConnectAsync(Mirror.QuietOptions);
    }

    protected Task<string> PromoteAsync(TrialHost target, params string[] choices) => PromoteAsync(Mirror, target, choices);

    /// <summary>Waits for a saved round that began after this call, and for a lag of at most so many seconds.</summary>
    protected Task CaughtUpAsync(double lagMax = double.MaxValue)
    {
        var since = Stopwatch.StartNew();
        return UntilAsync("a new round", report => report.State == MirrorState.Following && report.LagSeconds < Math.Min(since.Elapsed.TotalSeconds, lagMax));
    }

    protected async Task<TrialHost> SenderAsync()
    {
        var report = await ReportAsync();
        return Hosts.Single(host => host.Name == report.Sender);
    }

    private protected async Task<MirrorReport> ReportAsync() =>
        (await _mirrorClient!.Calls.CallAsync<MirrorProtocol.MirrorStatus>(new MirrorProtocol.GetMirrors(), Cancel)).Report;

    private protected Task UntilAsync(string what, Predicate<MirrorReport> isSo) =>
        Wait.ForAsync(what, async () => isSo(await ReportAsync()), CopyPatience, Cancel);
}
