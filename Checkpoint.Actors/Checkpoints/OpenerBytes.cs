using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// An opener's handle and flags in nine bytes. The second byte of the flags is the top byte of the handle, which no session counts up to,
/// so a roll call of <see cref="Existence.CheckpointRules.OpenersMax"/> opens still fits into one message.
/// </summary>
internal static class OpenerBytes
{
    private const int HandleBits = 56;

    public static void Write(WireWriter writer, CheckpointProtocol.Opener opener)
    {
        var flags = checked((ushort)opener.Flags);
        writer.U64(opener.Handle | ((ulong)(flags >> 8) << HandleBits));
        writer.U8((byte)flags);
    }

    public static CheckpointProtocol.Opener Read(ref WireReader reader, HostId host, SessionId session)
    {
        var packed = reader.U64();
        var flags = (OpenFlags)(((packed >> HandleBits) << 8) | reader.U8());
        return new(host, session, packed & ((1UL << HandleBits) - 1), flags);
    }
}
