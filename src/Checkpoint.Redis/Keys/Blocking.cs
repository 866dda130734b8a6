namespace Checkpoint.Redis;

/// <summary>What a command waits for while its reply is nil.</summary>
/// <param name="Timeout">Nanoseconds, or <see cref="long.MaxValue"/>.</param>
internal sealed record Blocking(KeyType Type, byte[][] Keys, long Timeout)
{
    /// <summary>The consumer group of an XREADGROUP.</summary>
    public string? Group { get; init; }
}
