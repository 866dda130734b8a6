using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Checkpoint;

/// <summary>
/// How an object becomes the bytes of a section, and back. A <see cref="JsonTypeInfo{T}"/> converts to one, and the package
/// Checkpoint.MemoryPack has one too. Thread-safe if its two functions are.
/// </summary>
public sealed class SectionCodec<T>
{
    private readonly Func<T, ReadOnlyMemory<byte>> _encode;
    private readonly Func<ReadOnlyMemory<byte>, T> _decode;

    /// <summary>Makes a codec for a format of your own.</summary>
    /// <param name="encode">Nobody may write to the bytes that it returns.</param>
    /// <param name="decode">Throws if the bytes hold no such object.</param>
    public SectionCodec(Func<T, ReadOnlyMemory<byte>> encode, Func<ReadOnlyMemory<byte>, T> decode)
    {
        ArgumentNullException.ThrowIfNull(encode);
        ArgumentNullException.ThrowIfNull(decode);
        _encode = encode;
        _decode = decode;
    }

    /// <summary>JSON and MemoryPack write at least one byte. In other formats, such as Protobuf, no bytes can be an object.</summary>
    internal bool IsNeverEmpty { get; init; }

    /// <summary>Makes the exception for a section that holds something else, from its message and its cause.</summary>
    internal Func<string, Exception?, Exception> Fault { get; init; } = (message, cause) => new InvalidDataException(message, cause);

    /// <summary>The codec that stores objects as JSON.</summary>
    /// <param name="type">For example <c>AppJson.Default.Order</c>.</param>
    public static implicit operator SectionCodec<T>(JsonTypeInfo<T> type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return new(value => JsonSerializer.SerializeToUtf8Bytes(value, type), json => JsonSerializer.Deserialize(json.Span, type)!)
        {
            IsNeverEmpty = true,
            Fault = (message, cause) => new JsonException(message, cause),
        };
    }

    /// <summary>The bytes that a section stores for this object.</summary>
    /// <exception cref="ArgumentNullException">Null cannot be read back. Delete the section instead.</exception>
    public ReadOnlyMemory<byte> Encode(T value) => value is null ? throw new ArgumentNullException(nameof(value)) : _encode(value);

    /// <summary>The object that these bytes hold. It is never null.</summary>
    /// <param name="id">The section, which an error names.</param>
    /// <exception cref="InvalidDataException">
    /// The section holds something else. The codecs for JSON and MemoryPack throw their serializer's exception instead.
    /// </exception>
    public T Decode(SectionId id, ReadOnlyMemory<byte> data)
    {
        T value;
        try
        {
            value = _decode(data);
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            throw Fault($"section {id} holds no {typeof(T).Name}: {cause.Message}", cause);
        }

        return value ?? throw Fault($"section {id} holds no {typeof(T).Name}: it is null", null);
    }

    /// <summary>Whether a section that exists counts as absent, as the default section does before its first write.</summary>
    internal bool HoldsNothing(SectionId id, ReadOnlyMemory<byte> data) => data.IsEmpty && (IsNeverEmpty || id == SectionId.Default);
}
