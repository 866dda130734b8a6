using System.Globalization;
using System.Text;
using Checkpoint.Actors.Map;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Map;

namespace Checkpoint.Tests.Transcripts;

/// <summary>
/// The commands of a transcript about one checkpoint's part of one bucket of the section map. After each block every host says what it has.
/// <code>
///   map a b                  hosts that hold the checkpoint
///   apply 2 s TEXT at a      after update 2 the part has that in section s
///   gossip a to b            b merges the bucket of a into its own
/// </code>
/// </summary>
internal sealed class MapLanguage : ITranscriptLanguage
{
    private static readonly IncarnationId Incarnation = new(new Guid(1, 0, 0, new byte[8]));

    private readonly HeldIncarnations _held = new();
    private readonly SortedDictionary<string, Bucket> _buckets = new(StringComparer.Ordinal);

    public IReadOnlyList<string> Run(IEnumerable<string> lines)
    {
        foreach (var line in lines)
            Run(line);
        return [.. _buckets.Select(pair => $"{pair.Key}:{ContentOf(pair.Value)}")];
    }

    private void Run(string line)
    {
        switch (line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            case ["map", .. var hosts]:
                _held.Add(Incarnation);
                foreach (var host in hosts)
                    _buckets.Add(host, Bucket.Empty(_held));
                break;
            case ["apply", var update, var section, var text, "at", var host]:
                var part = MapParts.Part(long.Parse(update, CultureInfo.InvariantCulture), (section, Encoding.ASCII.GetBytes(text)));
                _buckets[host] = _buckets[host].Merge(_buckets[host].With(Incarnation, part));
                break;
            case ["gossip", var from, "to", var to]:
                _buckets[to] = _buckets[to].Merge(_buckets[from].Gossiped(_held));
                break;
            default:
                throw new FormatException($"'{line}' is no command");
        }
    }

    private static string ContentOf(Bucket bucket) => string.Concat(bucket.Parts.Values
        .SelectMany(MapParts.PagesOf)
        .Select(page => $" {page.Section}={Encoding.ASCII.GetString(page.Bytes)}")
        .Order(StringComparer.Ordinal));
}
