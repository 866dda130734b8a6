using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Partitions;

/// <summary>Three machines, each with a host and a member of etcd. One at a time dies silently. In the end all of etcd is away.</summary>
public sealed class MachineTrial(TrialOptions options) : CutTrial(options)
{
    private static readonly int[] Machines = [1, 2, 3];

    protected override async Task RunScenarioAsync()
    {
        var etcd = Own(PartitionNetwork.Etcd(Options.Certificates, Site.Directory, Machines));
        await etcd.StartAsync(Cancel);
        var stored = Site.With("checkpoint.store.level=background");
        var site = Options.Certificates.On(stored, PartitionNetwork.OwnAddress) with { Journal = etcd.Settings };
        await StartAsync(CreateHosts(site, PartitionNetwork.Places(Machines.Length, Options.Certificates)));
        for (var kill = 1; kill <= Options.Number("rounds"); kill++)
            await CutUnderLoadAsync(writers => KillAsync(kill, etcd, writers));
        etcd.KillAll();
        await StepAsync("without etcd", () => WorkAsync(Options.Number("seconds")));
    }

    private async Task KillAsync(int kill, EtcdMembers etcd, List<NumberedWriter> writers)
    {
        var leader = await etcd.LeaderAsync(Cancel);
        var victim = kill % 2 == 0 ? leader : (leader + 1 + (kill / 2 % 2)) % Hosts.Count;
        var machine = victim == leader ? "the machine of etcd's leader" : "another machine";
        var cut = Partition.Between([victim + 1], Machines.Except([victim + 1]));
        var survivors = writers.Where((_, index) => index != victim).ToList();
        var gaps = await MeasureGapsAsync(survivors, async () =>
        {
            await PartitionNetwork.CutAsync(cut, Cancel);
            etcd.Kill(victim);
            Hosts[victim].Kill();
            var cutAt = Stopwatch.GetTimestamp();
            await Wait.ForAsync(
                "writes", () => Task.FromResult(survivors.All(writer => WritesOf(writer, cutAt) >= 10)), ViewPatience, Cancel);
        });
        var seconds = gaps.Max(gap => gap.Longest.TotalSeconds);
        Report.Sample($"without a write ({machine}), s", seconds);
        Report.Say($"kill {kill}: {Hosts[victim].Name}, {machine}: {seconds:0.00} s without a write");

        await PartitionNetwork.HealAsync(cut, Cancel);
        await Task.WhenAll(StartAsync(Hosts[victim]), etcd.StartAsync(Cancel));
        await ExpectOneViewAsync(ViewPatience);
    }

    /// <summary>One host creates, writes and closes a checkpoint; the next one opens, reads and unlinks it.</summary>
    private async Task WorkAsync(int seconds)
    {
        List<CheckpointClient> clients = [];
        foreach (var host in Hosts)
            clients.Add(await ConnectAsync(host.LocalOptions));
        var round = 0;
        for (var since = Stopwatch.StartNew(); since.Elapsed.TotalSeconds < seconds; round++)
            Report.Sample("a round without etcd, s", await SecondsOfAsync(RoundAsync));
        Report.Say($"etcd away for {seconds} s: {round} rounds of create, write, open, read and unlink");

        async Task RoundAsync()
        {
            var name = $"safCkpt=away-{round}";
            var next = clients[(round + 1) % clients.Count];
            var created = await clients[round % clients.Count].OpenOrCreateAsync(name, new() { Retention = ViewPatience }, cancel: Cancel);
            await created.SetAsync("round", BitConverter.GetBytes(round), cancel: Cancel);
            await created.DisposeAsync();
            var opened = await next.OpenAsync(name, cancel: Cancel);
            var content = await opened.ReadAsync("round", cancel: Cancel);
            await opened.DisposeAsync();
            if (BitConverter.ToInt32(content.Span) != round)
                Report.Fault($"{name} has other content");
            await next.UnlinkAsync(name, Cancel);
        }
    }
}
