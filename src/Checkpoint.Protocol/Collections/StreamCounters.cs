namespace Checkpoint.Protocol.Collections;

/// <summary>What a stream remembers beyond its entries. The lag of a consumer group is computed from it.</summary>
/// <param name="Added">The entries that the stream has ever had.</param>
/// <param name="MaxDeletedId">The highest id that XDEL has removed. Trimming does not count.</param>
internal readonly record struct StreamCounters(StreamId LastId, long Added, StreamId MaxDeletedId)
{
    public const int SizeBytes = (2 * StreamId.SizeBytes) + sizeof(long);

    public static StreamCounters Decode(ReadOnlyMemory<byte> bytes)
    {
        var from = new WireReader(bytes);
        return new(StreamId.Read(ref from), from.I64(), StreamId.Read(ref from));
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var to = new WireWriter(SizeBytes);
        to.Raw(LastId.Encode());
        to.I64(Added);
        to.Raw(MaxDeletedId.Encode());
        return to.Written;
    }
}
