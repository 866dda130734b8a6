using Checkpoint.Trials.Redis;
using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Soak;

/// <summary>Redis keys that must exist until their time is over, and not afterwards. It remembers only the recent ones.</summary>
internal sealed class ExpiringSessions
{
    private const int LifeSeconds = 30;
    private const int ReadAfterSeconds = 20;
    private const int KeysPerStep = 10;

    /// <summary>Keys expire by the wall clock, which may be adjusted meanwhile.</summary>
    private const int MarginSeconds = 1;

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Queue<Batch> _unread = new();
    private readonly Queue<Batch> _expiring = new();
    private long _steps;

    public long Found { get; private set; }

    public long Expired { get; private set; }

    private double Now => _clock.Elapsed.TotalSeconds;

    /// <exception cref="IOException">The host has not served a command. The next step may follow.</exception>
    public async Task StepAsync(RespClient client)
    {
        await CreateAsync(client);
        while (_unread.TryPeek(out var batch) && Now > batch.Asked + ReadAfterSeconds)
        {
            var values = Served(await client.CallAsync(["MGET", .. batch.Keys])).Items!;
            var found = batch.Keys.Zip(values).Count(pair => pair.Second.Text == ValueOf(pair.First));
            Check(found == KeysPerStep || Now > batch.Asked + LifeSeconds - MarginSeconds, $"a session beside {batch.Keys[0]} is lost");
            Found += found;
            _expiring.Enqueue(_unread.Dequeue());
        }

        // Only one key of each batch is read again, so the hosts must remove the others by themselves.
        while (_expiring.TryPeek(out var batch) && Now > batch.Answered + LifeSeconds + MarginSeconds)
        {
            var value = Served(await client.CallAsync("GET", batch.Keys[0]));
            Check(value.IsNil, $"{batch.Keys[0]} has not expired");
            Expired++;
            _expiring.Dequeue();
        }
    }

    private static string ValueOf(string key) => key.PadRight(500, '.');

    private async Task CreateAsync(RespClient client)
    {
        _steps++;
        string[] keys = [.. Enumerable.Range(0, KeysPerStep).Select(index => $"session:{_steps}:{index}")];
        var asked = Now;
        var replies = await client.PipelineAsync([.. keys.Select(key => new[] { "SET", key, ValueOf(key), "EX", $"{LifeSeconds}" })]);
        replies.ForEach(reply => Served(reply));
        _unread.Enqueue(new(keys, asked, Now));
    }

    private sealed record Batch(string[] Keys, double Asked, double Answered);
}
