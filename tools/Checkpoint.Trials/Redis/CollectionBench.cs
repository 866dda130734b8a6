using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>Times commands on one element of a small and of a large collection, by turns, alone and beside a writer at another host.</summary>
public sealed class CollectionBench(TrialOptions options) : RedisTrial(options)
{
    private const int Small = 100;
    private const int WarmRounds = 2;
    private const int CallsPerRound = 100;

    private static readonly string[] Commands = ["HSET", "SADD", "SISMEMBER", "ZADD", "ZRANK", "LPUSH"];

    private long _names;

    protected override async Task RunScenarioAsync()
    {
        await StartHostsAsync();
        var large = Options.Number("elements");
        var client = Own(await ConnectAsync(0));
        var rival = Own(await ConnectAsync(1));
        await FillAsync(client, Small);
        await FillAsync(client, large);
        Report.Say($"| command | other writer | µs with {Small} | µs with {large} | ratio |");
        Report.Say("|---|---|--:|--:|--:|");
        foreach (var writer in new[] { null, rival })
        {
            foreach (var command in Commands)
            {
                List<(double Small, double Large)> rounds = [];
                for (var round = 0; round < WarmRounds + Options.Number("rounds"); round++)
                    rounds.Add((await MeasureAsync(client, writer, command, Small), await MeasureAsync(client, writer, command, large)));
                var few = rounds.Skip(WarmRounds).Select(round => round.Small).Median();
                var many = rounds.Skip(WarmRounds).Select(round => round.Large).Median();
                Report.Say($"| {command} | {(writer is null ? "no" : "yes")} | {few:0} | {many:0} | {many / few:0.00} |");
            }
        }
    }

    private static async Task FillAsync(RespClient client, int size)
    {
        foreach (var numbers in Enumerable.Range(0, size).Chunk(1000))
        {
            var members = Array.ConvertAll(numbers, number => $"member:{number}");
            var replies = await client.PipelineAsync(
                ["HSET", $"hash{size}", .. members.SelectMany(member => new[] { member, "value" })],
                ["SADD", $"set{size}", .. members],
                ["ZADD", $"sorted{size}", .. numbers.SelectMany(number => new[] { $"{number}", $"member:{number}" })],
                ["RPUSH", $"list{size}", .. members]);
            replies.ForEach(reply => Served(reply));
        }
    }

    /// <returns>The mean time of a call, in microseconds.</returns>
    private async Task<double> MeasureAsync(RespClient client, RespClient? writer, string command, int size)
    {
        var measuring = Task.Run(async () =>
        {
            var total = TimeSpan.Zero;
            for (var call = 0; call < CallsPerRound; call++)
                total += await CallAsync(client, command, size);
            return total.TotalMicroseconds / CallsPerRound;
        });
        var write = command switch { "SISMEMBER" => "SADD", "ZRANK" => "ZADD", _ => command };
        while (writer is not null && !measuring.IsCompleted)
            await CallAsync(writer, write, size);
        return await measuring;
    }

    /// <summary>A command that adds an element is followed by one that removes one, which is not timed.</summary>
    private async Task<TimeSpan> CallAsync(RespClient client, string command, int size)
    {
        var number = Interlocked.Increment(ref _names);
        var place = number * 7919 % size;
        string[][] calls = command switch
        {
            "HSET" => [[command, $"hash{size}", $"member:{place}", $"{number}"]],
            "SADD" => [[command, $"set{size}", $"new:{number}"], ["SREM", $"set{size}", $"new:{number}"]],
            "SISMEMBER" => [[command, $"set{size}", $"member:{place}"]],
            "ZADD" => [[command, $"sorted{size}", $"{number * 104_729 % size}.{number}", $"member:{place}"]],
            "ZRANK" => [[command, $"sorted{size}", $"member:{place}"]],
            _ => [[command, $"list{size}", $"new:{number}"], ["RPOP", $"list{size}"]],
        };
        var began = Stopwatch.GetTimestamp();
        Served(await client.CallAsync(calls[0]));
        var time = Stopwatch.GetElapsedTime(began);
        if (calls is [_, var removal])
            Served(await client.CallAsync(removal));
        return time;
    }
}
