using System.Diagnostics;
using Checkpoint.Client;
using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Upgrades;

/// <summary>Rolling restarts by an operator who trusts only <c>status --expect</c>; see catch-up.sh.</summary>
/// <param name="tool">The command line.</param>
public sealed class CatchUpTrial(int mebibytes, int megabits, string tool, TrialSite site, TextWriter output)
{
    private const int SectionBytes = 1 << 20;
    private const int SectionsPerCheckpoint = 100;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = Timeout.InfiniteTimeSpan,
        MaxSections = SectionsPerCheckpoint,
        MaxSectionSize = SectionBytes,
    };

    /// <exception cref="TrialException">Content was lost, or the signal did not come.</exception>
    public async Task RunAsync(int rounds, CancellationToken cancel)
    {
        var hosts = TrialHost.Of(site, PartitionNetwork.Places(2));
        await using TrialHost first = hosts[0], second = hosts[1];
        first.Start();
        await first.ReadyAsync(cancel);
        await ForEachSectionAsync(first, async (checkpoint, id, data) => await checkpoint.SetAsync(id, data, cancel: cancel), cancel);
        await PartitionNetwork.SlowAsync(1, megabits * 1000, cancel);
        await PartitionNetwork.SlowAsync(2, megabits * 1000, cancel);

        for (var round = 1; round <= rounds; round++)
        {
            var (joining, leaving) = (hosts[round % 2], hosts[1 - (round % 2)]);
            var since = Stopwatch.StartNew();
            joining.Start();
            var (signal, progress) = await SignalAsync(joining, hosts, cancel);
            leaving.Kill();
            output.WriteLine($"restart {round}: {signal} came after {since.Elapsed.TotalSeconds:0.0} s; before it: {progress}");
            await ForEachSectionAsync(joining, CheckAsync, cancel);
        }

        output.WriteLine($"{rounds} restarts: all {mebibytes} MiB were there after each");
    }

    private static async Task CheckAsync(ICheckpoint checkpoint, string id, byte[] expected)
    {
        if (!(await checkpoint.ReadAsync(id)).Span.SequenceEqual(expected))
            throw new TrialException($"section {id} has changed");
    }

    /// <summary>Asks the hosts by turns, without a pause. The ready file is a signal too, since systemd's comes with it.</summary>
    /// <returns>Which signal came first, and the last line about a host that was catching up.</returns>
    private async Task<(string Signal, string Progress)> SignalAsync(TrialHost joining, IReadOnlyList<TrialHost> hosts, CancellationToken cancel)
    {
        var (since, progress) = (Stopwatch.StartNew(), "nothing");
        for (var turn = 0; !joining.IsReady; turn++)
        {
            var run = await ProgramRun.OfAsync(hosts[turn % 2].Socket, [tool, "status", "--expect", "2"], cancel);
            if (run.ExitCode == 0)
                return ($"exit code 0 at {hosts[turn % 2].Name}", progress);
            progress = run.Text.Split('\n').FirstOrDefault(line => line.Contains("catching up", StringComparison.Ordinal)) ?? progress;
            if (since.Elapsed > Patience || joining.ExitCode is not null)
                throw new TrialException($"no signal after {since.Elapsed}: {run.Text}");
        }

        return ("the ready file", progress);
    }

    private async Task ForEachSectionAsync(TrialHost host, Func<ICheckpoint, string, byte[], Task> use, CancellationToken cancel)
    {
        var options = new CheckpointClientOptions
        {
            Transport = ClientTransport.Socket,
            SocketPath = host.Socket,
            CallTimeout = TimeSpan.FromSeconds(30),
        };
        try
        {
            await using var client = await CheckpointClient.ConnectAsync(options, cancel);
            foreach (var numbers in Enumerable.Range(0, mebibytes).Chunk(SectionsPerCheckpoint))
            {
                await using var checkpoint = await client.OpenOrCreateAsync($"content-{numbers[0]}", Attributes, cancel: cancel);
                foreach (var number in numbers)
                {
                    var data = new byte[SectionBytes];
                    Array.Fill(data, (byte)(1 + (number % 251)));
                    await use(checkpoint, $"{number}", data);
                }
            }
        }
        catch (CheckpointException failure)
        {
            throw new TrialException($"{host.Name} does not have the content: {failure.Message}");
        }
    }
}
