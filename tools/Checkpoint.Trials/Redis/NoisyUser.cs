namespace Checkpoint.Trials.Redis;

/// <summary>Misbehaves in many ways at once, until it is disposed of. It connects again whenever a host closes a connection.</summary>
/// <param name="connect">Logs in with this password, or with the right one.</param>
public sealed class NoisyUser(Func<string?, Task<RespClient>> connect, TrialReport report) : IAsyncDisposable
{
    public const string Name = "noisy";

    /// <summary>It fills the first, writes keys that expire to the second, and reads and runs scripts in the third.</summary>
    public static readonly string[] Databases = ["noisy", "noisy.1", "noisy.2"];

    private const string SlowScript = "local n = 0 for i = 1, 2000000 do n = n + i end return n";

    private static readonly string Large = new('x', 4 << 20);
    private static readonly string Medium = new('x', 16 << 10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource _over = new();
    private readonly List<Task> _loops = [];
    private long _keys;

    public async Task StartAsync()
    {
        using (var client = await connect(null))
            await client.PipelineAsync(["SELECT", "2"], ["SET", "large", Large]);
        Repeat(1, FillAsync);
        Repeat(1, WriteExpiringAsync);
        Repeat(2, RunScriptsAsync);
        Repeat(50, client => StallAsync(client, $"SELECT 2\r\n{string.Concat(Enumerable.Repeat("GET large\r\n", 10))}"));
        Repeat(5, client => StallAsync(client, RespClient.Encode("SET", "unfinished", Large)[..^10]));
        Repeat(30, _ => throw new TrialException("a wrong password was accepted"), "an-old-password");
        _loops.Add(Task.Run(HoardAsync));
    }

    public ValueTask DisposeAsync() => _over.EndAsync(Task.WhenAll(_loops));

    private void Repeat(int connections, Func<RespClient, Task> step, string? password = null) =>
        _loops.AddRange(Enumerable.Range(0, connections).Select(_ => Task.Run(async () =>
        {
            while (true)
            {
                try
                {
                    using var client = await connect(password).WaitAsync(_over.Token);
                    while (true)
                        await step(client).WaitAsync(_over.Token);
                }
                catch (Exception ended) when (ended is IOException or TimeoutException)
                {
                    report.Count(Name, password is null ? "closed or refused connections" : "wrong logins");
                    await Task.Delay(Pause, TimeProvider.System, _over.Token);
                }
            }
        })));

    private Task FillAsync(RespClient client) => CountAsync(client, 0, "large writes", 20, () => ["SET", NewKey(), Medium]);

    private Task WriteExpiringAsync(RespClient client) => CountAsync(client, 1, "expiring writes", 200, () => ["SET", NewKey(), "v", "PX", "1000"]);

    private Task RunScriptsAsync(RespClient client) => CountAsync(client, 2, "slow scripts", 100, () => ["EVAL", SlowScript, "0"]);

    private string NewKey() => $"k{Interlocked.Increment(ref _keys)}";

    private async Task CountAsync(RespClient client, int database, string what, int count, Func<string[]> command)
    {
        var replies = await client.PipelineAsync([["SELECT", $"{database}"], .. Enumerable.Range(0, count).Select(_ => command())]);
        foreach (var (outcome, times) in replies.Skip(1).CountBy(reply => reply.Kind == '-' ? reply.Text.Split(' ')[0] : "OK"))
            report.Count(Name, $"{what} with {outcome}", times);
    }

    /// <summary>It reads nothing, so it gives the connection up after a while instead of noticing its end.</summary>
    private async Task StallAsync(RespClient client, string bytes)
    {
        await client.SendAsync(bytes);
        report.Count(Name, "stalled connections");
        await Task.Delay(TimeSpan.FromSeconds(20), TimeProvider.System, _over.Token);
        throw new TimeoutException();
    }

    private async Task HoardAsync()
    {
        List<RespClient> held = [];
        try
        {
            // The other kinds of misbehavior get their connections first.
            await Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System, _over.Token);
            while (true)
            {
                try
                {
                    held.Add(await connect(null).WaitAsync(_over.Token));
                    report.Count(Name, "idle connections");
                }
                catch (IOException)
                {
                    report.Count(Name, "connections beyond its share");
                    await Task.Delay(25 * Pause, TimeProvider.System, _over.Token);
                    // Those that a host has closed meanwhile need room to connect again.
                    var released = Math.Min(held.Count, 100);
                    held[..released].ForEach(client => client.Dispose());
                    held.RemoveRange(0, released);
                    await Task.Delay(5 * Pause, TimeProvider.System, _over.Token);
                }
            }
        }
        finally
        {
            held.ForEach(client => client.Dispose());
        }
    }
}
