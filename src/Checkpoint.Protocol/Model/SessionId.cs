namespace Checkpoint.Protocol;

/// <summary>One client process's connection to one host. Random: a client that comes back has another session.</summary>
public readonly record struct SessionId(Guid Value) : IComparable<SessionId>
{
    /// <summary>A session through a relay has a UUID of version 7, so every host can tell from an ephemeral section's owner.</summary>
    public bool IsRelayed => Value.Version == 7;

    /// <summary>The number of the heartbeat that ends this session: see <see cref="SessionProtocol.Heartbeat.IsFence"/>.</summary>
    public ulong FenceKey => System.Buffers.Binary.BinaryPrimitives.ReadUInt64LittleEndian(Value.ToByteArray().AsSpan(8)) | (1UL << 63);

    /// <summary>A random one.</summary>
    public static SessionId New(bool isRelayed) => new(isRelayed ? Guid.CreateVersion7() : Guid.NewGuid());

    /// <inheritdoc/>
    public int CompareTo(SessionId other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("N");
}
