namespace Checkpoint.Trials.Stores;

/// <summary>Times small fsync writes from the unlink of a large checkpoint until the stores have returned its disk space.</summary>
public sealed class UnlinkTrial(TrialOptions options) : Trial(options)
{
    private const long SmallStoreBytes = 16 << 20;

    protected override async Task RunScenarioAsync()
    {
        var limit = TimeSpan.FromMinutes(5);
        var mebibytes = Options.Number("mebibytes");
        await StartAsync(CreateHosts(Site.With("checkpoint.store.level=fsync"), TrialPlace.OnLoopback(Options.Number("hosts"))));
        var client = await ConnectAsync(Hosts[0].LocalOptions with { CallTimeout = limit });
        var large = await client.OpenOrCreateAsync(
            "large", new() { MaxSections = mebibytes + 1, MaxSectionSize = 1 << 20 }, cancel: Cancel);
        for (var number = 0; number < mebibytes; number++)
            await large.SetAsync($"{number}", new byte[1 << 20], cancel: Cancel);
        await large.CloseAsync(Cancel);
        var small = await client.OpenOrCreateAsync("small", cancel: Cancel);
        await client.UnlinkAsync("large", Cancel);

        List<double> times = [];
        var since = Stopwatch.StartNew();
        do
        {
            times.Add(
                1000 * await SecondsOfAsync(() => small.SetAsync("number", BitConverter.GetBytes(times.Count), cancel: Cancel).AsTask()));
            if (since.Elapsed > limit)
                throw new TrialException($"the stores have not shrunk within {limit}");
        }
        while (Hosts.Any(host => new FileInfo(Path.Combine(host.StoreDirectory, "content.db")).Length > SmallStoreBytes));

        Report.Say($"unlink of {mebibytes} MiB: {times.Count} fsync writes, median {times.Median():0} ms, worst {times.Max():0} ms; "
            + $"the space was back after {since.Elapsed.TotalSeconds:0.0} s");
    }
}
