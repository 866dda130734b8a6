using Checkpoint.Protocol;

namespace Checkpoint.Host.Losses;

/// <summary>What the journal keeps about lost checkpoints. Every version of these bytes must load in every later release.</summary>
/// <param name="Reported">
/// Lost incarnations of this and earlier losses. Their rows stay in the journal until somebody opens the name, and must not count again.
/// </param>
public sealed record LossRecord(SessionProtocol.Loss Last, IReadOnlySet<IncarnationId> Reported)
{
    private const byte Version = 1;
    private const int IncarnationBytes = 16;

    /// <summary>Returns the record with these lost checkpoints added; <paramref name="before"/> itself if none of them is new.</summary>
    /// <param name="listed">The incarnations that the journal listed at this host's start. Others are dropped from the record.</param>
    /// <param name="startedAt">
    /// A record from after this time describes the same loss: hosts that start together each find all or part of it.
    /// </param>
    public static LossRecord? After(
        LossRecord? before, IReadOnlyDictionary<IncarnationId, CheckpointName> lost, IReadOnlySet<IncarnationId> listed, long startedAt, long now)
    {
        var news = lost.Where(checkpoint => before?.Reported.Contains(checkpoint.Key) != true).ToDictionary();
        if (news.Count == 0)
            return before;

        var same = before?.Last.FoundAt >= startedAt ? before : null;
        var kept = same?.Reported ?? before?.Reported.Where(listed.Contains) ?? [];
        var last = same?.Last ?? new SessionProtocol.Loss(now, 0, []);
        return new LossRecord(
            new SessionProtocol.Loss(last.FoundAt, last.Count + news.Count, CheckpointsText.Sample(last.Names.Concat(news.Values))), kept.Concat(news.Keys).ToHashSet());
    }

    /// <exception cref="WireFormatException">The bytes are malformed, or of a later version.</exception>
    public static LossRecord Decode(ReadOnlyMemory<byte> bytes)
    {
        var from = new WireReader(bytes);
        if (from.U8() is var version and not Version)
            throw new WireFormatException($"a record of lost checkpoints of version {version}; this program reads {Version}");
        var last = LossCodec.Read(ref from);
        HashSet<IncarnationId> reported = [];
        for (var left = from.Count(IncarnationBytes); left > 0; left--)
            reported.Add(from.Incarnation());
        from.End();
        return new LossRecord(last, reported);
    }

    public byte[] Encode()
    {
        var to = new WireWriter();
        to.U8(Version);
        LossCodec.Write(to, Last);
        to.U32((uint)Reported.Count);
        foreach (var incarnation in Reported)
            to.Incarnation(incarnation);
        return to.ToArray();
    }
}
