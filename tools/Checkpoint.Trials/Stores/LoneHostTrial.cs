using Checkpoint.Trials.Redis;

namespace Checkpoint.Trials.Stores;

/// <summary>D8: the only host of a cluster is killed under load, and must keep every write that it has answered.</summary>
public sealed class LoneHostTrial(TrialOptions options) : RedisTrial(options)
{
    private const int Connections = 4;

    protected override IReadOnlyList<int> Ports { get; } = LoopbackPorts.Free(1);

    protected override async Task RunScenarioAsync()
    {
        await StartHostsAsync("checkpoint.store.level=background");
        var host = Hosts[0];
        Load.Add(await StartNativeWriterAsync("c", host));
        Load.Add(await StartRemoteWriterAsync("dotnet", Hosts));
        foreach (var writer in Load)
            writer.Allows = call => call.Status is AisStatus.Timeout or AisStatus.TryAgain or AisStatus.Unavailable;

        var kills = Options.Number("kills");
        var redisWrites = 0L;
        for (var kill = 1; kill <= kills; kill++)
        {
            Report.Step = $"kill {kill}";
            redisWrites += await KillUnderLoadAsync(host, kill);
        }

        var gaps = await TakeGapsAsync(Load);
        await EndAsync(Load);
        Report.Check(
            Report.Faults.Count == 0,
            $"{kills} kills lost none of {gaps[0].Writes} answered writes in C, {gaps[1].Writes} in .NET and {redisWrites} in Redis");
    }

    /// <summary>Takes one lock after the other, and counts them, until the connection is lost.</summary>
    /// <returns>The answered writes: an odd one takes a lock, and an even one counts it.</returns>
    private static async Task<long> WriteUntilKilledAsync(RespClient client, string key)
    {
        var answered = 0L;
        try
        {
            while (true)
            {
                var reply = await client.CallAsync(answered % 2 == 0 ? LockOf(key, answered / 2) : ["INCR", key]);
                if (reply.Kind == '-' || reply.IsNil)
                    throw new TrialException($"write {answered + 1} to {key} got {reply}");
                answered++;
            }
        }
        catch (IOException)
        {
            return answered;
        }
    }

    private static string[] LockOf(string key, long number) => ["SET", $"{key}:lock:{number % 100_000}", "held", "NX", "EX", "120"];

    /// <returns>The Redis writes that were answered.</returns>
    private async Task<long> KillUnderLoadAsync(TrialHost host, int kill)
    {
        var keys = Enumerable.Range(0, Connections).Select(number => $"{kill}.{number}").ToList();
        var answered = new long[Connections];
        await ScopeAsync(async () =>
        {
            List<Task<long>> writers = [];
            foreach (var key in keys)
                writers.Add(WriteUntilKilledAsync(Own(await ConnectAsync(0)), key));

            // The kills fall on every moment between two commits of the store.
            await PauseAsync(0.4 + (0.6 * Random.NextDouble()));
            host.Kill();
            answered = await Task.WhenAll(writers);
        });

        await StartAsync(host);
        using var reader = await ConnectAsync(0);
        foreach (var (key, writes) in keys.Zip(answered))
            await CheckAsync(reader, key, writes);
        await ((Writers.NativeWriter)Load[0]).ProgressAsync();
        return answered.Sum();
    }

    private async Task CheckAsync(RespClient reader, string key, long answered)
    {
        var counted = (await reader.CallAsync("GET", key)).Number;
        if (counted < answered / 2 || counted > (answered + 1) / 2)
            Report.Fault($"the counter {key} is {counted}, and {answered / 2} increments were answered");
        if (answered > 0 && !(await reader.CallAsync(LockOf(key, (answered - 1) / 2))).IsNil)
            Report.Fault($"the last lock of {key} was given to a second client");
    }
}
