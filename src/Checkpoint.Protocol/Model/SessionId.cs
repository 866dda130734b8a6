namespace Checkpoint.Protocol;

/// <summary>One client process's connection to one host. Random: a client that comes back has another session.</summary>
public readonly record struct SessionId(Guid Value) : IComparable<SessionId>
{
    private const int ReleaseAt = 8;

    /// <summary>Hosts of 0.10 have this byte, as had those of the release before. Libraries of 0.10 refuse a lower one.</summary>
    private const byte LastRelease = 0xF0;

    private const byte ThisRelease = 0xF1;

    /// <summary>A session through a relay has a UUID of version 7, so every host can tell from an ephemeral section's owner.</summary>
    public bool IsRelayed => Value.Version == 7;

    /// <summary>Its host runs a release before 0.9. The welcome has no field for that, because libraries refuse a longer one.</summary>
    internal bool IsOfOldHost => Value.ToByteArray()[ReleaseAt] < LastRelease;

    /// <summary>Its host runs 0.10 or the release before, so its cluster may be below <see cref="HostProtocol.Oldest"/>.</summary>
    internal bool IsOfLastRelease => Value.ToByteArray()[ReleaseAt] == LastRelease;

    /// <summary>The number of the heartbeat that ends this session: see <see cref="SessionProtocol.Heartbeat.IsFence"/>.</summary>
    public ulong FenceKey => System.Buffers.Binary.BinaryPrimitives.ReadUInt64LittleEndian(Value.ToByteArray().AsSpan(8)) | (1UL << 63);

    /// <summary>A random one.</summary>
    public static SessionId New(bool isRelayed)
    {
        var bytes = Guid.NewGuid().ToByteArray(bigEndian: true);
        bytes[6] = (byte)((isRelayed ? 0x70 : 0x80) | (bytes[6] & 0x0f));
        bytes[ReleaseAt] = ThisRelease;
        return new(new Guid(bytes, bigEndian: true));
    }

    /// <inheritdoc/>
    public int CompareTo(SessionId other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("N");
}
