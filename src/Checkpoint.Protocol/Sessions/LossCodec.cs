using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of a <see cref="Loss"/>, in answers and in the journal.</summary>
public static class LossCodec
{
    public static void Write(WireWriter to, Loss loss)
    {
        to.I64(loss.FoundAt);
        to.I32(loss.Count);
        to.U32((uint)loss.Names.Count);
        foreach (var name in loss.Names)
            to.Name(name);
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static Loss Read(ref WireReader from)
    {
        var (foundAt, count) = (from.I64(), from.I32());
        var names = new CheckpointName[from.Count(sizeof(ushort))];
        for (var i = 0; i < names.Length; i++)
            names[i] = from.Name();
        return new Loss(foundAt, count, names);
    }
}
