namespace Checkpoint.Protocol;

/// <summary>What a Redis client publishes. It travels with an update to every host, and is not stored.</summary>
public sealed record ChannelMessage(ReadOnlyMemory<byte> Channel, ReadOnlyMemory<byte> Payload)
{
    /// <summary>Of channel and payload, with about what the message takes besides.</summary>
    public long Bytes => 64L + Channel.Length + Payload.Length;
}
