namespace Checkpoint.Protocol.Collections;

/// <summary>How far a consumer group has read its stream.</summary>
/// <param name="EntriesRead">How many entries the stream has had up to that id. Deletions can make it unknown.</param>
internal readonly record struct GroupPosition(StreamId LastId, long? EntriesRead)
{
    private const long Unknown = -1;

    public static GroupPosition Decode(ReadOnlyMemory<byte> bytes)
    {
        var from = new WireReader(bytes);
        var id = StreamId.Read(ref from);
        var read = from.I64();
        return new(id, read == Unknown ? null : read);
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var to = new WireWriter(StreamId.SizeBytes + sizeof(long));
        to.Raw(LastId.Encode());
        to.I64(EntriesRead ?? Unknown);
        return to.Written;
    }

    /// <param name="id">The next entry, which is being delivered.</param>
    public GroupPosition After(StreamId id, StreamEntries stream)
    {
        var skipsNothing = stream.CountUpTo(LastId) > 0 && !HasDeletionFrom(LastId, stream);
        return new(id, EntriesRead is { } read && skipsNothing ? Saturating.Add(read, 1) : AddedUpTo(id, stream));
    }

    /// <returns>The entries that have yet to be delivered, or null where Redis cannot tell.</returns>
    public long? LagIn(StreamEntries stream)
    {
        if (stream.Count == 0 || UInt128.Max(LastId.Value, stream.Counters.MaxDeletedId.Value) < stream.FirstId.Value)
            return stream.Count;
        var read = HasDeletionFrom(LastId, stream) ? null : EntriesRead;
        return stream.Counters.Added - (read ?? AddedUpTo(LastId, stream));
    }

    private static bool HasDeletionFrom(StreamId id, StreamEntries stream)
    {
        var deleted = stream.Counters.MaxDeletedId.Value;
        return deleted > 0 && deleted >= id.Value;
    }

    /// <summary>It is known only at the two ends of the stream.</summary>
    private static long? AddedUpTo(StreamId id, StreamEntries stream)
    {
        var counters = stream.Counters;
        if (id.Value > counters.LastId.Value)
            return null;
        if (id == counters.LastId)
            return counters.Added;
        var first = stream.FirstId;
        if (id.Value > first.Value || counters.MaxDeletedId.Value >= first.Value)
            return null;
        return counters.Added - stream.Count + (id == first ? 1 : 0);
    }
}
