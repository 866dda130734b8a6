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

    /// <summary>The configuration names no default level, so that depends on the cluster: see <see cref="In"/>.</summary>
    public bool IsUnset { get; init; }

    /// <summary>Whether the host needs a store.</summary>
    public bool AnySaved => Default != SaveLevel.Memory || AnyPatternSaves;

    private bool AnyPatternSaves => Patterns.Any(pattern => pattern.Level != SaveLevel.Memory);

    public bool AnyFsync { get; } = Default == SaveLevel.Fsync || Patterns.Any(pattern => pattern.Level == SaveLevel.Fsync);

    public static SaveLevels Read(OptionsReader reader)
    {
        var word = reader.OneOf("store.level", "", "memory", "background", "fsync");
        var patterns = StrongestFirst.SelectMany(level => ReadPatterns(reader, level).Select(pattern => (level, pattern))).ToList();
        return word.Length == 0
            ? new(SaveLevel.Background, patterns) { IsUnset = true }
            : new(Enum.Parse<SaveLevel>(word, ignoreCase: true), patterns);
    }

    /// <summary>
    /// The levels that apply in that view. Beside hosts of 0.9 an unset level means memory, as it does for them. But if no pattern
    /// explains the view's stores, the level was set until now, and its removal must not drop the content.
    /// </summary>
    /// <param name="view">Null for a new cluster.</param>
    public SaveLevels In(View? view) =>
        IsUnset && view is { Protocol: < ProtocolFor.DefaultStores } && (AnyPatternSaves || view.RequiredStores.IsEmpty)
            ? new(SaveLevel.Memory, Patterns)
            : this;

    /// <summary>The host has a store, which stays empty until <c>checkpoint upgrade</c>, because the hosts of 0.9 had none.</summary>
    public bool IsStoreUnusedIn(View? view) => AnySaved && !In(view).AnySaved;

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
