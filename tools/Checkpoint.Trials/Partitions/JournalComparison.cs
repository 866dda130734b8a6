namespace Checkpoint.Trials.Partitions;

/// <summary>Create, close and unlink on two clusters of three hosts on loopback, by turns: one with SQLite, one with etcd.</summary>
public sealed class JournalComparison(TrialOptions options) : Trial(options)
{
    private static readonly string[] Calls = ["create", "close", "unlink", "write"];

    private int _lives;

    protected override async Task RunScenarioAsync()
    {
        var etcd = Own(PartitionNetwork.Etcd(Options.Certificates, Site.Directory, [1, 2, 3]));
        await etcd.StartAsync(Cancel);
        Report.Say("median, µs          SQLite    etcd   etcd / SQLite");
        foreach (var level in (string[])["memory", "background"])
            await StepAsync(level, () => CompareAsync(level, etcd));
    }

    private async Task CompareAsync(string level, EtcdMembers etcd)
    {
        var site = Site.With($"checkpoint.store.level={level}");
        string[] journal =
        [
            .. etcd.Settings,
            $"checkpoint.journal.etcd.prefix=/{level}/",
            $"checkpoint.journal.etcd.certificate={Options.Certificates.Peer.Certificate}",
            $"checkpoint.journal.etcd.authority={Options.Certificates.Peer.Authority}",
        ];
        var withSqlite = CreateHosts(site.In($"s-{level}"));
        var withEtcd = CreateHosts(site.In($"e-{level}") with { Journal = journal });
        await StartAsync([.. withSqlite, .. withEtcd]);

        // The first rounds are not counted, since the runtime still compiles.
        for (var round = -Options.Number("warm"); round < Options.Number("rounds"); round++)
        {
            await TurnAsync(withSqlite[0], $"{level}, SQLite", isCounted: round >= 0);
            await TurnAsync(withEtcd[0], $"{level}, etcd", isCounted: round >= 0);
        }

        foreach (var call in Calls)
        {
            var ours = Report.Samples($"{level}, SQLite: {call}, µs").Median();
            var other = Report.Samples($"{level}, etcd: {call}, µs").Median();
            Report.Say($"{level,-10} {call,-6} {ours,8:0} {other,7:0} {other / ours,15:0.00}");
        }
    }

    private async Task TurnAsync(TrialHost host, string cluster, bool isCounted)
    {
        await using var client = await CheckpointClient.ConnectAsync(host.LocalOptions, Cancel);
        for (var since = Stopwatch.StartNew(); since.Elapsed.TotalSeconds < 1; _lives++)
        {
            var name = $"safCkpt=life-{_lives}";
            ICheckpoint checkpoint = null!;
            await TimeAsync(
                "create", async () => checkpoint = await client.OpenOrCreateAsync(name, new() { Retention = Patience }, cancel: Cancel));
            await TimeAsync("write", () => checkpoint.SetAsync("section", new byte[1], cancel: Cancel)); // One round of replication.
            await TimeAsync("close", () => checkpoint.CloseAsync(Cancel));
            await TimeAsync("unlink", () => client.UnlinkAsync(name, Cancel));
        }

        async Task TimeAsync(string call, Func<ValueTask> work)
        {
            var seconds = await SecondsOfAsync(() => work().AsTask());
            if (isCounted)
                Report.Sample($"{cluster}: {call}, µs", seconds * 1e6);
        }
    }
}
