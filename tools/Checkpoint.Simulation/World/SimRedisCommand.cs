using System.Text;
using Checkpoint.Redis;

namespace Checkpoint.Simulation;

/// <summary>One command of a simulated Redis connection, and what became of it.</summary>
/// <param name="words">GET, INCR, BLPOP, or SET or RPUSH with a number that no other command has.</param>
/// <param name="previous">The one before it in its pipeline.</param>
internal sealed class SimRedisCommand(SimHost host, string[] words, long sentAt, SimRedisCommand? previous)
{
    public SimHost Host => host;

    public string Name => words[0];

    public string Key => words[1];

    public string Value => words[2];

    public bool IsWrite => Name != "get";

    public bool IsOnList => Name is "rpush" or "blpop";

    /// <summary>The element that its commit has taken, if any.</summary>
    public string? Taken { get; set; }

    public long SentAt => sentAt;

    public SimRedisCommand? Previous => previous;

    public SimRedisCommand? Next { get; set; }

    /// <summary>From this time on its client counts as having given up.</summary>
    public long GivenUpAt { get; set; } = long.MaxValue;

    /// <summary>The index in its key's history of the value that it made or saw; null while that is not known.</summary>
    public int? Version { get; set; }

    public Reply? Reply { get; set; }

    /// <summary>Its client was told that nothing was applied.</summary>
    public bool IsRefused => Reply is Reply.Error error && !error.Text.StartsWith("ERR outcome unknown", StringComparison.Ordinal);

    public byte[][] Arguments => Array.ConvertAll(words, Encoding.ASCII.GetBytes);

    public override string ToString() => $"'{string.Join(' ', words)}' of {sentAt / SimProfile.Millisecond} ms at {host.Id}";
}
