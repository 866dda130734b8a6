using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Host.Http;

/// <summary><c>/content/key</c>: a section as a Redis key. It reads a snapshot, so a busy queue is shown in one state and its writes go on.</summary>
internal static class KeyPage
{
    /// <returns>Null if the section has no tag, or cannot be read at this host now.</returns>
    public static string? TypeOf(ISectionSnapshot? snapshot, SectionId id) =>
        snapshot?.Read(id, 0, 0) is { Facts.Tag: { IsNone: false } tag } ? RedisKeys.NameOf(RedisKeys.TypeOf(tag.Type)) : null;

    /// <param name="first">The index of the first element to show.</param>
    /// <param name="now">Nanoseconds since 1970 UTC.</param>
    public static HttpAnswer Answer(ISectionSnapshot snapshot, SectionId id, long first, long now)
    {
        if (snapshot.Read(id, 0, 0) is not { Facts: var facts })
            return new(503, "the key is corrupted\n");
        if (facts.Sequence == SectionCondition.Absent)
            return new(404, "there is no such key\n");
        var type = RedisKeys.TypeOf(facts.Tag.Type);
        try
        {
            return HttpAnswer.Json(new
            {
                Type = RedisKeys.NameOf(type),
                Bytes = facts.Size,
                TimeToLive = facts.ExpirationTime == AisTime.End ? (long?)null : Math.Max(0, facts.ExpirationTime - now) / AisTime.NanosecondsPerMillisecond,
                Step = CollectionPreview.RowsMax,
                Elements = type == KeyType.Text ? null : CollectionPreview.Of(facts.Tag.Type, facts.Size, Read, first),
            });
        }
        catch (WireFormatException)
        {
            return new(503, "the key's content does not fit its type\n");
        }

        ReadOnlyMemory<byte> Read(long offset, int length) => snapshot.Read(id, offset, length)!.Value.Data;
    }
}
