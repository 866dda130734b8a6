using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of <see cref="NodeStore"/>.</summary>
internal static class StoreCodec
{
    public static void Write(WireWriter to, NodeStore store)
    {
        to.Text(store.Directory);
        to.Bool(store.Figures is not null);
        if (store.Figures is { } figures)
        {
            to.I32(figures.Checkpoints);
            to.I64(figures.Bytes);
            to.I64(figures.Lag);
            to.Bool(figures.IsFailing);
            to.I32(figures.Missing);
        }

        to.U8((byte)store.Level);
    }

    public static NodeStore Read(ref WireReader from) =>
        new(from.Text(), from.Bool() ? new StoreFigures(from.I32(), from.I64(), from.I64(), from.Bool(), from.I32()) : null, from.Level());
}
