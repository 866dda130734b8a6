namespace Checkpoint.Client;

/// <summary>A copy keeps bytes, so that no caller can change it by changing an object, and so that a standby decodes nothing.</summary>
internal static class CopyDecoding
{
    /// <param name="data">Null if the section is absent.</param>
    public static T? DecodeIfAny<T>(this SectionCodec<T> codec, SectionId id, ReadOnlyMemory<byte>? data)
        where T : class => data is { } bytes && !codec.HoldsNothing(id, bytes) ? codec.Decode(id, bytes) : null;

    public static IEnumerable<KeyValuePair<SectionId, T>> DecodeAll<T>(
        this SectionCodec<T> codec, Dictionary<SectionId, ReadOnlyMemory<byte>> sections)
        where T : class
    {
        foreach (var (id, data) in sections)
        {
            if (codec.DecodeIfAny(id, data) is { } value)
                yield return new(id, value);
        }
    }
}
