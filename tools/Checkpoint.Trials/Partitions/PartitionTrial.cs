using System.Diagnostics;
using System.Globalization;
using Checkpoint.Client;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Partitions;

/// <summary>Cuts the network between hosts in several ways, with a client at each that writes, and looks whose updates were acknowledged and what is there after it has healed.</summary>
public sealed class PartitionTrial(int hostCount, int rounds, TrialSite site, TextWriter output)
{
    private static readonly TimeSpan Before = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CutFor = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ViewPatience = TimeSpan.FromSeconds(30);

    private readonly PartitionReport _report = new();
    private int _cuts;

    /// <exception cref="TrialException">A host did not start, or did not take clients.</exception>
    public async Task<PartitionReport> RunAsync(CancellationToken cancel)
    {
        var partitions = Partition.Of(hostCount);
        Directory.CreateDirectory(site.Directory);
        var hosts = TrialHost.Of(site, PartitionNetwork.Places(hostCount));
        try
        {
            foreach (var host in hosts)
                host.Start();
            await Task.WhenAll(hosts.Select(host => host.ReadyAsync(cancel)));
            for (var round = 0; round < rounds; round++)
                foreach (var partition in partitions)
                    await CutAsync(partition, hosts, cancel);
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

    private async Task CutAsync(Partition partition, IReadOnlyList<TrialHost> hosts, CancellationToken cancel)
    {
        var when = string.Create(CultureInfo.InvariantCulture, $"cut {++_cuts} ({partition.Name})");
        var name = new CheckpointName(string.Create(CultureInfo.InvariantCulture, $"safCkpt=cut-{_cuts}"));
        var writers = hosts.Select(host => new PartitionWriter(host, name)).ToList();
        try
        {
            foreach (var writer in writers)
                await writer.StartAsync(cancel);
            await Task.Delay(Before, TimeProvider.System, cancel);
            writers.ForEach(writer => writer.TakeGap());

            await PartitionNetwork.CutAsync(partition, cancel);
            var cutAt = Stopwatch.GetTimestamp();
            await Task.Delay(CutFor, TimeProvider.System, cancel);
            while (Stopwatch.GetElapsedTime(cutAt) < ViewPatience
                && !partition.MayGoOn.Any(group => group.All(host => writers[host - 1].CountBetween(cutAt, long.MaxValue) > 0)))
                await Task.Delay(Before, TimeProvider.System, cancel); // A busy machine needs longer.
            var healedAt = Stopwatch.GetTimestamp();
            await PartitionNetwork.HealAsync(partition, cancel);

            var wentOn = Enumerable.Range(1, hosts.Count).Where(host => writers[host - 1].CountBetween(cutAt, healedAt) > 0).ToList();
            if (!partition.MayGoOn.Any(wentOn.SequenceEqual))
                _report.Fault($"{when}: hosts [{string.Join(", ", wentOn)}] have acknowledged updates that were asked for after the cut");
            var gap = wentOn.Select(host => writers[host - 1].TakeGap()).Append(TimeSpan.Zero).Max();
            _report.Add(partition, gap);
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{when}: {string.Join(", ", wentOn)} went on, {gap.TotalSeconds:0.00} s without a write at most"));

            await StartAgainAsync(when, hosts, cancel);
            foreach (var writer in writers)
                await writer.EndAsync();
            await CompareAsync(_report, when, hosts, name, writers, cancel);
        }
        finally
        {
            foreach (var writer in writers)
                await writer.DisposeAsync();
        }
    }

    /// <summary>As a service manager does with those that were left out.</summary>
    private async Task StartAgainAsync(string when, IReadOnlyList<TrialHost> hosts, CancellationToken cancel)
    {
        for (var since = Stopwatch.StartNew(); ;)
        {
            foreach (var gone in hosts.Where(host => host.ExitCode is not null))
            {
                gone.Start();
                await gone.ReadyAsync(cancel);
            }

            if (await OneView.FaultAsync(hosts, TimeSpan.FromSeconds(1), cancel) is not { } fault)
                return;
            if (since.Elapsed > ViewPatience)
            {
                _report.Fault($"{when}: after the heal {fault}");
                return;
            }
        }
    }

    /// <summary>Every host has all that was acknowledged.</summary>
    internal static async Task CompareAsync(
        PartitionReport report, string when, IReadOnlyList<TrialHost> hosts, CheckpointName name, IReadOnlyList<PartitionWriter> writers, CancellationToken cancel)
    {
        var contents = new List<string>();
        foreach (var host in hosts)
        {
            await using var client = await CheckpointClient.ConnectAsync(
                new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Socket, ClientName = "trial-reader" }, cancel);
            await using var handle = await client.OpenAsync(name, cancel: cancel);
            var numbers = new List<long>();
            foreach (var writer in writers)
            {
                numbers.Add(BitConverter.ToInt64((await handle.ReadAsync(writer.Section, cancel: cancel)).Span));
                if (numbers[^1] < writer.Last)
                    report.Fault($"{when}: {host.Name} has {numbers[^1]} of {writer.Name}, whose {writer.Last} was acknowledged");
            }

            contents.Add(string.Join(' ', numbers));
        }

        if (contents.Distinct().Count() > 1)
            report.Fault($"{when}: the hosts differ: {string.Join("; ", contents)}");
    }
}
