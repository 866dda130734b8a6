using System.Diagnostics;
using Checkpoint.Client;
using static System.FormattableString;

namespace Checkpoint.Trials.Partitions;

/// <summary>Create, close and unlink on two clusters of three hosts on loopback, by turns: one with SQLite, one with etcd.</summary>
public sealed class JournalComparison(TrialCertificates certificates, TrialSite site, TextWriter output)
{
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);
    private static readonly string[] Calls = ["create", "close", "unlink", "write"];

    private int _names;

    /// <param name="warmUp">Rounds that are not counted, since the runtime still compiles.</param>
    public async Task RunAsync(int warmUp, int rounds, CancellationToken cancel)
    {
        using var etcd = PartitionNetwork.Etcd(certificates, site.Directory, [1, 2, 3]);
        await etcd.StartAsync(cancel);
        output.WriteLine("median, µs          SQLite    etcd   etcd / SQLite");
        foreach (var level in (string[])["memory", "background"])
        {
            string[] settings = [$"checkpoint.store.level={level}"];
            var sqlite = new TrialSite(Path.Combine(site.Directory, $"s-{level}"), site.HostCommand, site.ConfigFile) { Settings = settings };
            var other = sqlite with
            {
                Directory = Path.Combine(site.Directory, $"e-{level}"),
                Journal =
                [
                    .. etcd.Settings, $"checkpoint.journal.etcd.prefix=/{level}/",
                    $"checkpoint.journal.etcd.certificate={certificates.Peer.Certificate}", $"checkpoint.journal.etcd.authority={certificates.Peer.Authority}",
                ],
            };
            await CompareAsync(level, [sqlite, other], warmUp, rounds, cancel);
        }
    }

    private async Task CompareAsync(string level, TrialSite[] sites, int warmUp, int rounds, CancellationToken cancel)
    {
        var hosts = sites.Select(one => TrialHost.Of(one)).ToArray();
        var times = sites.Select(_ => new List<double[]>()).ToArray();
        try
        {
            Array.ForEach(sites, one => Directory.CreateDirectory(one.Directory));
            foreach (var host in hosts.SelectMany(cluster => cluster))
                host.Start();
            await Task.WhenAll(hosts.SelectMany(cluster => cluster).Select(host => host.ReadyAsync(cancel)));
            for (var round = -warmUp; round < rounds; round++)
                for (var index = 0; index < sites.Length; index++)
                    await TurnAsync(hosts[index][0], round < 0 ? [] : times[index], cancel);
        }
        finally
        {
            foreach (var host in hosts.SelectMany(cluster => cluster))
                await host.DisposeAsync();
        }

        for (var call = 0; call < Calls.Length; call++)
        {
            var medians = times.Select(all => all.Select(life => life[call]).Order().ElementAt(all.Count / 2)).ToArray();
            output.WriteLine(Invariant($"{level,-10} {Calls[call],-6} {medians[0],8:0} {medians[1],7:0} {medians[1] / medians[0],15:0.00}"));
        }
    }

    private async Task TurnAsync(TrialHost host, List<double[]> times, CancellationToken cancel)
    {
        await using var client = await CheckpointClient.ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Socket }, cancel);
        for (var since = Stopwatch.StartNew(); since.Elapsed < Turn;)
        {
            var (name, began) = (Invariant($"safCkpt=life-{++_names}"), since.Elapsed);
            var checkpoint = await client.OpenOrCreateAsync(name, new() { Retention = TimeSpan.FromMinutes(1) }, cancel: cancel);
            var created = since.Elapsed;
            await checkpoint.SetAsync("section", new byte[1], cancel: cancel); // One round of replication, to compare with.
            var written = since.Elapsed;
            await checkpoint.CloseAsync(cancel);
            var closed = since.Elapsed;
            await client.UnlinkAsync(name, cancel);
            times.Add([(created - began).TotalMicroseconds, (closed - written).TotalMicroseconds, (since.Elapsed - closed).TotalMicroseconds, (written - created).TotalMicroseconds]);
        }
    }
}
