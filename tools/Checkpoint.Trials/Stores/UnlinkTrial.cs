using System.Diagnostics;
using Checkpoint.Client;

namespace Checkpoint.Trials.Stores;

/// <summary>Times small fsync writes from the unlink of a large checkpoint until the stores have returned its disk space.</summary>
public static class UnlinkTrial
{
    private const long SmallStoreBytes = 16 << 20;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    public static async Task RunAsync(int mebibytes, int count, TrialSite site, TextWriter output, CancellationToken cancel)
    {
        var hosts = TrialHost.Of(site with { Settings = ["checkpoint.store.level=fsync"] }, count);
        try
        {
            foreach (var host in hosts)
                host.Start();
            await Task.WhenAll(hosts.Select(host => host.ReadyAsync(cancel)));
            var options = new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = hosts[0].Socket, CallTimeout = Patience };
            await using var client = await CheckpointClient.ConnectAsync(options, cancel);
            await FillAsync(client, mebibytes, cancel);
            await using var small = await client.OpenOrCreateAsync("small", cancel: cancel);
            await client.UnlinkAsync("large", cancel);

            List<double> times = [];
            var since = Stopwatch.StartNew();
            do
            {
                var write = Stopwatch.StartNew();
                await small.SetAsync("number", BitConverter.GetBytes(times.Count), cancel: cancel);
                times.Add(write.Elapsed.TotalMilliseconds);
                if (since.Elapsed > Patience)
                    throw new TrialException($"the stores have not shrunk within {Patience}");
            }
            while (hosts.Any(host => new FileInfo(Path.Combine(site.Directory, host.Name, "store", "content.db")).Length > SmallStoreBytes));

            times.Sort();
            output.WriteLine($"unlink of {mebibytes} MiB: {times.Count} fsync writes, median {times[times.Count / 2]:0} ms, "
                + $"worst {times[^1]:0} ms; the space was back after {since.Elapsed.TotalSeconds:0.0} s");
        }
        finally
        {
            foreach (var host in hosts)
                await host.DisposeAsync();
        }
    }

    private static async Task FillAsync(CheckpointClient client, int mebibytes, CancellationToken cancel)
    {
        var attributes = new CheckpointAttributes { MaxSections = mebibytes + 1, MaxSectionSize = 1 << 20 };
        await using var large = await client.OpenOrCreateAsync("large", attributes, cancel: cancel);
        for (var number = 0; number < mebibytes; number++)
            await large.SetAsync($"{number}", new byte[1 << 20], cancel: cancel);
    }
}
