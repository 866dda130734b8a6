using System.Diagnostics;
using Checkpoint.Client;
using Checkpoint.Trials.Restarts;
using static System.FormattableString;

namespace Checkpoint.Trials.Partitions;

/// <summary>Three machines, each with a host and a member of etcd. One at a time dies without a word. In the end etcd is away altogether.</summary>
public sealed class MachineTrial(TrialCertificates certificates, TrialSite site, TextWriter output)
{
    private static readonly int[] Machines = [1, 2, 3];
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly PartitionReport _report = new();

    /// <exception cref="TrialException">A host did not start.</exception>
    public async Task<PartitionReport> RunAsync(int kills, TimeSpan away, CancellationToken cancel)
    {
        using var etcd = PartitionNetwork.Etcd(certificates, site.Directory, Machines);
        await etcd.StartAsync(cancel);
        var hosts = TrialHost.Of(
            certificates.On(site, PartitionNetwork.OwnAddress) with { Journal = etcd.Settings },
            [.. PartitionNetwork.Places(Machines.Length).Select((place, index) => place with { Settings = [certificates.SettingOf(Invariant($"node{index + 1}"))] })]);
        try
        {
            foreach (var host in hosts)
                host.Start();
            await Task.WhenAll(hosts.Select(host => host.ReadyAsync(cancel)));
            for (var kill = 1; kill <= kills; kill++)
                await KillAsync(kill, hosts, etcd, cancel);
            etcd.KillAll();
            await WorkAsync(hosts, away, cancel);
            return _report;
        }
        catch (CheckpointException fault)
        {
            throw new TrialException($"the trial ends: {fault.Message}");
        }
        finally
        {
            foreach (var host in hosts)
                await host.DisposeAsync();
        }
    }

    private async Task KillAsync(int kill, IReadOnlyList<TrialHost> hosts, EtcdMembers etcd, CancellationToken cancel)
    {
        var name = new CheckpointName(Invariant($"safCkpt=kill-{kill}"));
        var writers = hosts.Select(host => new PartitionWriter(host, name)).ToList();
        try
        {
            foreach (var writer in writers)
                await writer.StartAsync(cancel);
            await Task.Delay(Calm, TimeProvider.System, cancel);
            var leader = await etcd.LeaderAsync(cancel);
            var victim = kill % 2 == 0 ? leader : (leader + 1 + (kill / 2 % 2)) % hosts.Count;
            var cut = Partition.Between([victim + 1], Machines.Except([victim + 1])) with { Name = victim == leader ? "the machine of etcd's leader" : "another machine" };
            var survivors = writers.Where((_, index) => index != victim).ToList();
            survivors.ForEach(writer => writer.TakeGap());

            await PartitionNetwork.CutAsync(cut, cancel);
            etcd.Kill(victim);
            hosts[victim].Kill();
            for (var cutAt = Stopwatch.GetTimestamp(); survivors.Exists(writer => writer.CountBetween(cutAt, long.MaxValue) < 10);)
                await (Stopwatch.GetElapsedTime(cutAt) < Patience ? Task.Delay(Calm / 10, TimeProvider.System, cancel) : throw new TrialException($"kill {kill}: no write goes on"));
            var gap = survivors.Max(writer => writer.TakeGap());
            _report.Add(cut, gap);
            output.WriteLine(Invariant($"kill {kill}: {hosts[victim].Name}, {cut.Name}: {gap.TotalSeconds:0.00} s without a write"));

            await PartitionNetwork.HealAsync(cut, cancel);
            hosts[victim].Start();
            await Task.WhenAll(etcd.StartAsync(cancel), hosts[victim].ReadyAsync(cancel));
            if (await OneView.FaultAsync(hosts, Patience, cancel) is { } fault)
                throw new TrialException($"kill {kill}: {fault}");
            foreach (var writer in writers)
                await writer.EndAsync();
            await PartitionTrial.CompareAsync(_report, Invariant($"kill {kill}"), hosts, name, writers, cancel);
        }
        finally
        {
            foreach (var writer in writers)
                await writer.DisposeAsync();
        }
    }

    /// <summary>One host creates, writes and closes a checkpoint; the next one opens, reads and unlinks it.</summary>
    private async Task WorkAsync(IReadOnlyList<TrialHost> hosts, TimeSpan away, CancellationToken cancel)
    {
        var clients = await Task.WhenAll(hosts.Select(host =>
            CheckpointClient.ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Socket }, cancel).AsTask()));
        var (rounds, longest) = (0, TimeSpan.Zero);
        for (var since = Stopwatch.StartNew(); since.Elapsed < away; rounds++)
        {
            var (began, name, next) = (since.Elapsed, Invariant($"safCkpt=away-{rounds}"), clients[(rounds + 1) % clients.Length]);
            await using (var created = await clients[rounds % clients.Length].OpenOrCreateAsync(name, new() { Retention = Patience }, cancel: cancel))
                await created.SetAsync("round", BitConverter.GetBytes(rounds), cancel: cancel);
            await using (var opened = await next.OpenAsync(name, cancel: cancel))
                if (BitConverter.ToInt32((await opened.ReadAsync("round", cancel: cancel)).Span) != rounds)
                    _report.Fault($"{name} has other content");
            await next.UnlinkAsync(name, cancel);
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, (since.Elapsed - began).Ticks));
        }

        output.WriteLine(Invariant($"etcd away for {away.TotalSeconds} s: {rounds} rounds of create, write, open, read and unlink; the longest took {longest.TotalSeconds:0.000} s"));
        foreach (var client in clients)
            await client.DisposeAsync();
    }
}
