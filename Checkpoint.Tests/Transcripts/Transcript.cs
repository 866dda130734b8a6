namespace Checkpoint.Tests.Transcripts;

/// <summary>
/// A text file: what the rule is, then blocks, apart by empty lines, of commands (<see cref="HostLanguage"/>; <see cref="EntityLanguage"/>
/// where the first one is "entity", <see cref="MapLanguage"/> where it is "map", <see cref="CallerLanguage"/> where it is "caller",
/// <see cref="QueueLanguage"/> where it is "queue"), a line ----, and what came of them.
/// </summary>
internal sealed class Transcript
{
    private const string Divider = "----";
    private const string FaultLine = "# Fails with the fault ";

    private readonly List<string> _head = [];
    private readonly List<(IReadOnlyList<string> Commands, IReadOnlyList<string> Said)> _blocks = [];

    private Transcript()
    {
    }

    /// <summary>The planted faults with which it says that it fails.</summary>
    public IEnumerable<string> Faults => _head.Where(line => line.StartsWith(FaultLine, StringComparison.Ordinal)).Select(line => line[FaultLine.Length..].TrimEnd('.'));

    /// <exception cref="FormatException">A block has no divider.</exception>
    public static Transcript Parse(string text)
    {
        var transcript = new Transcript();
        foreach (var block in text.TrimEnd().Split("\n\n", StringSplitOptions.RemoveEmptyEntries))
        {
            var lines = block.Trim('\n').Split('\n');
            if (lines[0].StartsWith('#'))
            {
                transcript._head.AddRange(lines);
                continue;
            }

            var divider = Array.IndexOf(lines, Divider);
            if (divider < 0)
                throw new FormatException($"no line {Divider} after '{lines[0]}'");
            transcript._blocks.Add((lines[..divider], lines[(divider + 1)..]));
        }

        return transcript;
    }

    /// <summary>The same commands, with what comes of them now.</summary>
    public Transcript Play()
    {
        var played = new Transcript();
        played._head.AddRange(_head);
        ITranscriptLanguage language = _blocks[0].Commands[0].Split(' ')[0] switch
        {
            "entity" => new EntityLanguage(),
            "map" => new MapLanguage(),
            "caller" => new CallerLanguage(),
            "queue" => new QueueLanguage(),
            _ => new HostLanguage(),
        };
        foreach (var (commands, _) in _blocks)
            played._blocks.Add((commands, language.Run(commands)));
        return played;
    }

    public override string ToString() => string.Join("\n\n", _blocks
        .Select(block => string.Join('\n', [.. block.Commands, Divider, .. block.Said]))
        .Prepend(string.Join('\n', _head))) + "\n";
}
