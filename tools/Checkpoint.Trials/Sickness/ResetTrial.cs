using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Sickness;

/// <summary>The links between the hosts lose packets and are reset, while C, .NET and Redis clients write at every host.</summary>
public sealed class ResetTrial(TrialOptions options) : SupervisedTrial(options)
{
    private const int WriteSecondsMax = 3;
    private const int Depth = 16;

    private static readonly CreationAttributes OfNativeWriter =
        new(CreationFlags.WriteAllReplicas, 2 * 4096, 3600 * AisTime.NanosecondsPerSecond, 2, 4096, 1);

    protected override IReadOnlyList<Scenario> Cases => [new("resets", ResetUnderLoadAsync)];

    private async Task ResetUnderLoadAsync()
    {
        var creator = await ConnectAsync(Hosts[0].QuietOptions);

        // All checkpoints get their primary on the first host, so the writes of the others are forwarded.
        var writers = new List<Writer>();
        foreach (var host in Hosts)
        {
            await creator.OpenExactlyAsync($"safCkpt=c-{host.Name}", OfNativeWriter, OpenFlags.Read, Cancel);
            writers.Add(await StartNativeWriterAsync($"c-{host.Name}", host));
        }

        var checkpoints = new List<ICheckpoint>();
        foreach (var host in Hosts)
        {
            var client = await ConnectAsync(host.QuietOptions);
            checkpoints.Add(await client.OpenOrCreateAsync("safCkpt=pipelines", cancel: Cancel));
        }

        var gaps = await MeasureGapsAsync(writers, () =>
        {
            var resets = ResetAsync();
            var clients = checkpoints.SelectMany((checkpoint, host) => new[] { CountAsync(host, resets), CreateAndDeleteAsync(checkpoint, host, resets) });
            return Task.WhenAll([resets, .. clients]);
        });
        await EndAsync(writers);
        Check(gaps.All(gap => gap.Longest.TotalSeconds <= WriteSecondsMax), $"{Report.Total("writes")} C writes; {TextOf(writers, gaps)}");
        foreach (var kind in (string[])["Redis, s", ".NET, s"])
            Check(Report.Samples(kind).Max() <= WriteSecondsMax, $"the slowest pipeline of {kind}: {Report.Samples(kind).Max():0.00}");
        using var reader = await ConnectAsync(0);
        var shared = await reader.CallAsync("GET", "shared");
        Check(shared.Number == Report.Total("shared"), $"{Report.Total("shared")} INCRs of one key have made it {shared.Number}");
        ExpectNobodyLeft();
    }

    /// <summary>Every second time, Akka's connections are reset too.</summary>
    private async Task ResetAsync()
    {
        for (var count = 0; count < Options.Number("resets"); count++)
        {
            int[] ports = count % 2 == 0 ? [LinkPort] : [LinkPort, LinkPort + 1];
            await ResetAsync(1 + Random.Next(Hosts.Count), ports);
            await PauseAsync(1 + Random.NextDouble());
        }
    }

    private async Task CountAsync(int host, Task until)
    {
        using var client = await ConnectAsync(host);
        for (var last = 0; !until.IsCompleted; last += Depth)
        {
            var since = Stopwatch.StartNew();
            var replies = await client.PipelineAsync([["INCR", "shared"], .. Enumerable.Repeat<string[]>(["INCR", $"own{host}"], Depth)]);
            Report.Sample("Redis, s", since.Elapsed.TotalSeconds);
            Report.Count("shared");
            if (replies[0].Kind != ':' || !replies[1..].Select(reply => reply.Text).SequenceEqual(Enumerable.Range(last + 1, Depth).Select(n => $"{n}")))
                throw new TrialException($"after {last}, INCR at {Hosts[host].Name} has answered {string.Join(' ', replies)}");
            await PauseAsync(0.01);
        }
    }

    /// <summary>A call that is applied twice or out of order makes the next one fail. Some are large enough to travel in chunks.</summary>
    private async Task CreateAndDeleteAsync(ICheckpoint checkpoint, int host, Task until)
    {
        while (!until.IsCompleted)
        {
            var calls = Enumerable.Range(0, Depth).Select(number => number % 2 == 0
                ? checkpoint.CreateSectionAsync($"{host}", new byte[number == 2 ? 100_000 : 8], cancel: Cancel).AsTask()
                : checkpoint.DeleteSectionAsync($"{host}", cancel: Cancel).AsTask());
            Report.Sample(".NET, s", await SecondsOfAsync(() => Task.WhenAll(calls)));
            await PauseAsync(0.02);
        }
    }
}
