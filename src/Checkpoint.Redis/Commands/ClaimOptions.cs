namespace Checkpoint.Redis;

/// <summary>The options of XCLAIM. XAUTOCLAIM has only the first two.</summary>
/// <param name="IdleMin">Milliseconds since an entry's last delivery.</param>
internal sealed record ClaimOptions(long IdleMin, bool OnlyIds)
{
    /// <summary>An entry that is not pending is claimed too.</summary>
    public bool IsForced { get; private init; }

    public StreamId LastId { get; private init; }

    private long? DeliveredAt { get; init; }

    private long Deliveries { get; init; } = -1;

    /// <param name="now">Milliseconds since 1970 UTC.</param>
    public ClaimOptions With(ReadOnlySpan<byte[]> words, long now)
    {
        var options = this;
        while (!words.IsEmpty)
        {
            var word = words[0].Keyword();
            var invalid = $"ERR Invalid {word.ToUpperInvariant()} option argument for XCLAIM";
            options = (word, words.Length > 1) switch
            {
                ("force", _) => options with { IsForced = true },
                ("justid", _) => options with { OnlyIds = true },
                ("idle", true) => options with { DeliveredAt = now - Math.Max(0, words[1].Integer(invalid)) },
                ("time", true) => options with { DeliveredAt = words[1].Integer(invalid) },
                ("retrycount", true) => options with { Deliveries = words[1].Integer(invalid) },
                ("lastid", true) => options with { LastId = StreamCommands.IdOf(words[1]) },
                _ => throw new ReplyException($"ERR Unrecognized XCLAIM option '{words[0].Quoted()}'"),
            };
            words = words[(word is "force" or "justid" ? 1 : 2)..];
        }

        return options;
    }

    public bool Admits(PendingEntry entry, long now) => IdleMin <= 0 || now - entry.DeliveredAt >= IdleMin;

    /// <param name="earlierDeliveries">An entry that was not pending counts as delivered once.</param>
    public PendingEntry Claimed(StreamId id, byte[] consumer, long earlierDeliveries, long now)
    {
        var deliveredAt = DeliveredAt >= 0 && DeliveredAt <= now ? DeliveredAt.Value : now;
        var deliveries = Deliveries >= 0 ? Deliveries : Saturating.Add(earlierDeliveries, OnlyIds ? 0 : 1);
        return new(id, consumer, deliveredAt, deliveries);
    }
}
