using System.Globalization;
using System.Text;
using Checkpoint.Actors.Map;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Transcripts;

/// <summary>
/// The commands of a transcript about one checkpoint's part of one bucket of the section map. After each block every host says what it has.
/// <code>
///   map a b                  hosts that hold the checkpoint
///   apply 2 s TEXT at a      update 2 has written that to section s
///   gossip a to b            b merges the bucket of a into its own
/// </code>
/// </summary>
internal sealed class MapLanguage : ITranscriptLanguage
{
    private static readonly IncarnationId Incarnation = new(new Guid(1, 0, 0, new byte[8]));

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
                var held = new HeldIncarnations();
                held.Add(Incarnation);
                foreach (var host in hosts)
                    _buckets.Add(host, Bucket.Empty(held));
                break;
            case ["apply", var update, var section, var text, "at", var host]:
                var change = new PartChange();
                change.Set(new(new PageKey(new SectionId(section), 0), Encoding.ASCII.GetBytes(text)), long.Parse(update, CultureInfo.InvariantCulture), isWhole: false);
                _buckets[host] = _buckets[host].Merge(_buckets[host].With(new Dictionary<IncarnationId, PartChange> { [Incarnation] = change }));
                break;
            case ["gossip", var from, "to", var to]:
                _buckets[to] = _buckets[to].Merge(_buckets[from]);
                break;
            default:
                throw new FormatException($"'{line}' is no command");
        }
    }

    private static string ContentOf(Bucket bucket) => string.Concat(bucket.Parts.Values
        .SelectMany(part => part.Pages)
        .Select(page => $" {page.Key.Section}={Encoding.ASCII.GetString(page.Value.Span)}")
        .Order(StringComparer.Ordinal));
}
