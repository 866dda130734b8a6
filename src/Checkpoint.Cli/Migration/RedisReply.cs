using System.Globalization;
using System.Text;

namespace Checkpoint.Cli.Migration;

/// <summary>The Redis that is being copied cannot be read any further.</summary>
/// <param name="next">Advice for a failure before the first key.</param>
internal sealed class RedisSourceException(string message, string next = "check the URL, and that Redis runs") : Exception(message)
{
    public string Next => next;
}

/// <summary>A reply in RESP2. Members that expect another kind of reply throw <see cref="RedisSourceException"/>.</summary>
internal sealed class RedisReply
{
    private const int LineMaxBytes = 64 * 1024;

    /// <summary>That of Redis.</summary>
    private const int StringMaxBytes = 512 << 20;

    /// <summary>The deepest reply is that of HELLO, with the arguments of each module.</summary>
    private const int DepthMax = 8;

    private byte[]? _bytes;
    private List<RedisReply>? _items;

    /// <summary>Null unless Redis has refused the command.</summary>
    public string? Error { get; private init; }

    public bool IsNil => _bytes is null && _items is null && Error is null;

    public byte[] Bytes => _bytes ?? throw Unexpected();

    public string Text => Encoding.UTF8.GetString(Bytes);

    public long Number => NumberOf(Bytes);

    public IReadOnlyList<RedisReply> Items => _items ?? throw Unexpected();

    /// <summary>Of a reply of SCAN, HSCAN or SSCAN, whose second item has the strings.</summary>
    public string Cursor => Items is [var cursor, _] ? cursor.Text : throw Malformed();

    /// <summary>The items of an array, a string alone, or none for nil.</summary>
    public IEnumerable<byte[]> Strings => IsNil ? [] : _items?.Select(item => item.Bytes) ?? [Bytes];

    /// <exception cref="IOException">The stream has failed or ended.</exception>
    public static RedisReply Read(Stream from) => Read(from, depth: 0);

    public static RedisSourceException Malformed() => new("it does not speak the Redis protocol", "check the port, and whether it needs rediss://");

    /// <summary>For a reply that has names and values in turn.</summary>
    /// <returns>Null if the field is absent or nil.</returns>
    public RedisReply? Find(string name) => Items.Chunk(2).FirstOrDefault(pair => pair[0].Text == name && !pair[^1].IsNil)?[^1];

    public RedisReply Field(string name) => Find(name) ?? throw Malformed();

    private static RedisReply Read(Stream from, int depth)
    {
        var line = ReadLine(from);
        return line switch
        {
            [(byte)'+' or (byte)':', .. var text] => new() { _bytes = text },
            [(byte)'-', .. var text] => new() { Error = ByteText.Of(text) },
            [(byte)'$' or (byte)'*', (byte)'-', (byte)'1'] => new(),
            [(byte)'$', .. var length] => new() { _bytes = ReadString(from, NumberOf(length)) },
            [(byte)'*', .. var count] when depth < DepthMax => new() { _items = ReadItems(from, NumberOf(count), depth + 1) },
            _ => throw Malformed(),
        };
    }

    private static byte[] ReadLine(Stream from)
    {
        List<byte> line = [];
        while (line is not [.., (byte)'\r', (byte)'\n'])
        {
            var next = from.ReadByte();
            if (next < 0)
                throw new EndOfStreamException();
            if (line.Count == LineMaxBytes)
                throw Malformed();
            line.Add((byte)next);
        }

        return [.. line[..^2]];
    }

    private static byte[] ReadString(Stream from, long length)
    {
        if (length is < 0 or > StringMaxBytes)
            throw Malformed();
        var bytes = new byte[length];
        from.ReadExactly(bytes);
        var rest = ReadLine(from);
        return rest.Length == 0 ? bytes : throw Malformed();
    }

    private static List<RedisReply> ReadItems(Stream from, long count, int depth)
    {
        List<RedisReply> items = [];
        while (items.Count < count)
            items.Add(Read(from, depth));
        return items;
    }

    private static long NumberOf(byte[] digits) => long.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : throw Malformed();

    private RedisSourceException Unexpected() => Error is null ? Malformed() : new($"it answers {Error}", "check the login, and its rights");
}
