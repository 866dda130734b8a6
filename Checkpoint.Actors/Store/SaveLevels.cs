using System.IO.Enumeration;
using System.Text;
using Checkpoint.Actors.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>Chooses the level of a new checkpoint by its name.</summary>
/// <param name="Default">The level of a name that no pattern matches.</param>
/// <param name="Patterns">The strongest level first.</param>
public sealed record SaveLevels(SaveLevel Default, IReadOnlyList<(SaveLevel Level, string Pattern)> Patterns)
{
    private const int PatternsMax = 256;
    private const string Prefix = "safCkpt=";

    private static readonly SaveLevel[] StrongestFirst = [SaveLevel.Fsync, SaveLevel.Background, SaveLevel.Memory];

    public static readonly SaveLevels None = new(SaveLevel.Memory, []);

    /// <summary>Whether the host needs a store.</summary>
    public bool AnySaved => Default != SaveLevel.Memory || Patterns.Any(pattern => pattern.Level != SaveLevel.Memory);

    public bool AnyFsync { get; } = Default == SaveLevel.Fsync || Patterns.Any(pattern => pattern.Level == SaveLevel.Fsync);

    public static SaveLevels Read(OptionsReader reader)
    {
        var word = reader.OneOf("store.level", "", "memory", "background", "fsync");
        var patterns = StrongestFirst.SelectMany(level => ReadPatterns(reader, level).Select(pattern => (level, pattern))).ToList();
        return new(word.Length == 0 ? SaveLevel.Background : Enum.Parse<SaveLevel>(word, ignoreCase: true), patterns);
    }

    /// <summary>A pattern may leave out <c>safCkpt=</c>.</summary>
    public SaveLevel Of(CheckpointName name)
    {
        if (AnySaved && ServiceCheckpoints.TreatmentOf(name).Level is { } own)
            return own;
        var text = Patterns.Count == 0 ? "" : Encoding.UTF8.GetString(name.Bytes.Span);
        foreach (var (level, pattern) in Patterns)
            if (Matches(pattern, text) || (text.StartsWith(Prefix, StringComparison.Ordinal) && Matches(pattern, text.AsSpan(Prefix.Length))))
                return level;
        return Default;
    }

    private static IReadOnlyList<string> ReadPatterns(OptionsReader reader, SaveLevel level)
    {
        var key = $"store.{level.ToString().ToLowerInvariant()}";
        var patterns = reader.Texts(key, PatternsMax);
        foreach (var pattern in patterns)
            if (PatternMistakes.Of(pattern) is { } mistake)
                reader.Fault(key, $"has the pattern \"{pattern}\", {mistake}");
        return patterns;
    }

    private static bool Matches(string pattern, ReadOnlySpan<char> name) => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);
}
