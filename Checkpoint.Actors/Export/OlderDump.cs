using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Export;

/// <summary>
/// Serves <c>checkpoint dump</c> of the releases 0.5 to 0.8. Such a command line decodes Redis collections itself, and prints one whose
/// encoding it does not know as plain bytes, with exit code 0. So it gets each collection in the oldest encoding. All these releases
/// send the same commands, and no other program does: they list the checkpoints with Redis keys, scan one for its types, and read it.
/// Not thread-safe.
/// </summary>
internal sealed class OlderDump
{
    /// <summary>The stored types of the scanned keys that can have a newer encoding.</summary>
    private readonly Dictionary<SectionId, byte> _types = [];

    /// <summary>The scans and reads that have no answer yet.</summary>
    private readonly Dictionary<ulong, Command> _asked = [];

    public void OnRequest(Request request)
    {
        if (request.Command is Scan or Read)
            _asked[request.Id] = request.Command;
    }

    /// <returns>What makes the answer for the client, which may take seconds. Null if this one will do.</returns>
    public Func<Answer>? OnAnswer(Answer answer)
    {
        if (!_asked.Remove(answer.Id, out var command) || answer.Body is not Data data)
            return null;
        if (command is not Read read)
        {
            Remember(ScanPage.Read(data.Buffers[0]));
            return null;
        }

        var types = read.Elements.Select(TypeOf).ToList();
        if (types.TrueForAll(type => type == (byte)KeyType.Text))
            return null;
        return () => answer with { Body = new Data([.. types.Zip(data.Buffers, InOldestEncoding)]) };
    }

    /// <summary>A stream loses its consumer groups, which no <c>dump</c> prints.</summary>
    internal static ReadOnlyMemory<byte> InOldestEncoding(byte type, ReadOnlyMemory<byte> value)
    {
        if (RedisKeys.ProtocolOf(type, value.Span) < ProtocolFor.LargeCollections)
            return value;
        try
        {
            var image = CollectionValue.Open(type, value).ToImage(TreeVersion.First);
            var paged = image.Pieces(int.MaxValue).Single();
            return RedisKeys.IsPaged(type) ? paged : CollectionValue.Open(image.StoredType, paged).Encode(mayPage: false).Data;
        }
        catch (WireFormatException)
        {
            // The key has got another type since the scan, so the client has to take it for plain bytes.
            return value;
        }
    }

    private byte TypeOf(ReadElement element) =>
        element is { Offset: 0, Size: ReadElement.Whole } ? _types.GetValueOrDefault(element.Id) : (byte)KeyType.Text;

    private void Remember(ScanPage page)
    {
        foreach (var (id, facts) in page.Sections)
            if (RedisKeys.IsPaged(facts.Tag.Type) || facts.Tag.Type == (byte)KeyType.Stream)
                _types[id] = facts.Tag.Type;
    }
}
