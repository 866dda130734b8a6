using System.Text;
using Checkpoint.Redis;

namespace Checkpoint.Simulation;

/// <param name="Position">What the product remembers of the key.</param>
/// <param name="Value">What the model had at that position. Each write of the key makes another object.</param>
internal sealed record SimRedisWatch(string Key, SectionPosition? Position, SimRedisValue? Value);

/// <summary>One command or transaction of a simulated Redis connection, and what became of it.</summary>
/// <param name="lines">Commands that <see cref="SimRedisModel"/> knows. Several stand between MULTI and EXEC.</param>
/// <param name="previous">The one before it in its pipeline.</param>
internal sealed class SimRedisCommand(SimWorld world, SimHost host, string[] lines, SimRedisCommand? previous)
{
    private static readonly Caller User =
        new("user", MayWrite: true, Scripts: null!, new(MayPublish: false, IsSelected: true, (_, _) => 0));

    private readonly List<(KeyCommand Command, byte[][] Arguments)> _calls = [.. lines.Select(Parse)];

    public SimHost Host => host;

    public IReadOnlyList<string> Lines => lines;

    public bool IsTransaction => lines.Length > 1;

    public string Name => IsTransaction ? "exec" : _calls[0].Command.Name;

    public bool IsWrite => _calls.Exists(call => call.Command.Effect != Effect.Reads);

    public Blocking? Blocking => IsTransaction ? null : _calls[0].Command.BlockingOf?.Invoke(_calls[0].Arguments);

    /// <summary>The key that this read watches, as WATCH does.</summary>
    public string? KeyToWatch { get; init; }

    /// <summary>What an earlier command has watched for this transaction.</summary>
    public SimRedisWatch? Watch { get; init; }

    public long SentAt { get; } = world.Time;

    /// <summary>Nanoseconds since 1970 UTC.</summary>
    public long SentAtWall { get; } = world.Wall;

    public SimRedisCommand? Previous => previous;

    public SimRedisCommand? Next { get; set; }

    /// <summary>From this time on its client counts as having given up.</summary>
    public long GivenUpAt { get; set; } = long.MaxValue;

    /// <summary>The index of the oldest state of the database that it may see.</summary>
    public int Floor { get; set; }

    public SimRedisRun? LastRun { get; private set; }

    /// <summary>The run that has changed the database, if any.</summary>
    public SimRedisRun? AppliedRun { get; set; }

    public Reply? Reply { get; set; }

    public bool IsOutcomeUnknown => Reply is Reply.Error error && error.Text.StartsWith("ERR outcome unknown", StringComparison.Ordinal);

    /// <summary>Its client was told that nothing was applied.</summary>
    public bool IsRefused => Reply is Reply.Error && !IsOutcomeUnknown;

    /// <summary>Runs the product's code.</summary>
    public Reply Run(Keyspace keys)
    {
        List<(byte[], SectionPosition?)> watched = Watch is null ? [] : [(Encoding.ASCII.GetBytes(Watch.Key), Watch.Position)];
        var key = KeyToWatch ?? Watch?.Key;
        var position = key is null ? null : keys.PositionOf(Encoding.ASCII.GetBytes(key));
        var reply = IsTransaction ? Multi.Run(keys, watched, _calls, User) : _calls[0].Command.Run(new(keys, _calls[0].Arguments, User));
        LastRun = new(this, keys.NowMilliseconds, reply) { Position = position };
        return reply;
    }

    public override string ToString() => $"'{string.Join("; ", lines)}' of {SentAt / SimProfile.Millisecond} ms at {host.Id}";

    private static (KeyCommand Command, byte[][] Arguments) Parse(string line)
    {
        var words = line.Split(' ');
        var name = words[0] == "xgroup" ? $"xgroup|{words[1]}" : words[0];
        return (KeyCommand.All[name], Array.ConvertAll(words, Encoding.ASCII.GetBytes));
    }
}
