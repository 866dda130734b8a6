using System.Text.RegularExpressions;
using Checkpoint.Actors.Configuration;

namespace Checkpoint.Tests.Tidy;

/// <summary>The files, types, members and configuration keys that the repository has, for checking the names in its manual.</summary>
internal static partial class KnownNames
{
    private static readonly Dictionary<string, string> Sources = Repository.Files
        .Where(file => !file.EndsWith(".md", StringComparison.Ordinal) && !file.StartsWith("Checkpoint.Tests/Tidy/", StringComparison.Ordinal))
        .ToDictionary(file => file, Repository.Read);

    private static readonly HashSet<string> Paths = [.. Repository.Files.SelectMany(WithFolders)];

    private static readonly HashSet<string> Words =
    [
        .. Sources.Values.Concat(Paths).SelectMany(text => Identifier().Matches(text).Concat(Hyphenated().Matches(text))).Select(word => word.Value),
    ];

    private static readonly ILookup<string, string> SourcesOfType = Sources
        .Where(source => source.Key.EndsWith(".cs", StringComparison.Ordinal))
        .SelectMany(source => TypeDeclaration().Matches(source.Value), (source, type) => (Type: type.Groups["name"].Value, Text: source.Value))
        .ToLookup(declared => declared.Type, declared => declared.Text);

    public static bool HasPath(string path) => Paths.Contains(path);

    /// <summary>The words of a code span that have the form of a file, a type, a member or a key, and are none here.</summary>
    public static IEnumerable<string> MissingIn(string span)
    {
        var words = span.Split([' ', '(', ')', ',', '=', '"', '\''], StringSplitOptions.RemoveEmptyEntries);
        // Later words of a command or a call are often examples, so only paths into the repository are checked there.
        return words.Where((word, index) => !(IsRepositoryPath(word) ? Paths.Contains(Trimmed(word)) : index > 0 || IsKnown(word)));
    }

    private static string Trimmed(string path) => (path.StartsWith("./", StringComparison.Ordinal) ? path[2..] : path).TrimEnd('/');

    private static bool IsRepositoryPath(string word) =>
        word.Contains('/') && PlainPath().IsMatch(word) && Paths.Contains(Trimmed(word).Split('/')[0]) && !BuildOutput().IsMatch(word);

    private static bool IsKnown(string word)
    {
        if (SourceFile().IsMatch(word))
            return Paths.Any(path => $"/{path}".EndsWith($"/{Trimmed(word)}", StringComparison.Ordinal)) || IsInSource(word);
        if (DottedKey().IsMatch(word))
            return IsKey(word);
        if (Hyphenated().Match(word).Value == word)
            return Words.Contains(word);
        return !DottedName().IsMatch(word) || IsTypeOrMember(word.Split('.'));
    }

    /// <summary>A key of ours, with or without its root; else a name that the source spells out, such as a metric or a key of Akka.</summary>
    private static bool IsKey(string key) =>
        CheckpointReference.Defaults().HasPath(key) || CheckpointReference.Defaults().HasPath($"checkpoint.{key}") || IsInSource(key)
        || (key.StartsWith("akka.", StringComparison.Ordinal) && key.Split('.').All(Words.Contains));

    private static bool IsTypeOrMember(string[] parts) => parts.All(Words.Contains) && parts.Zip(parts.Skip(1), HasMember).All(has => has);

    private static bool HasMember(string type, string member) =>
        !SourcesOfType.Contains(type) || SourcesOfType[type].Any(text => text.Contains(member, StringComparison.Ordinal)) || IsInSource($"{type}.{member}");

    private static bool IsInSource(string name) => Sources.Values.Any(text => text.Contains(name, StringComparison.Ordinal));

    private static IEnumerable<string> WithFolders(string file)
    {
        for (var path = file; path != ""; path = Path.GetDirectoryName(path)!)
            yield return path;
    }

    [GeneratedRegex(@"\w+")]
    private static partial Regex Identifier();

    [GeneratedRegex(@"\b[a-z][a-z0-9]*(-[a-z0-9]+)+\b")]
    private static partial Regex Hyphenated();

    [GeneratedRegex(@"\b(class|struct|interface|enum|record) (?<name>[A-Z]\w+)")]
    private static partial Regex TypeDeclaration();

    [GeneratedRegex(@"^[\w./-]+$")]
    private static partial Regex PlainPath();

    [GeneratedRegex(@"/(build|bin|obj)(/|$)")]
    private static partial Regex BuildOutput();

    [GeneratedRegex(@"^(\./)?\w[\w./-]*\.(cs|csproj|props|c|h|sh|awk|md|txt|conf|html|js|py|ya?ml|json|service)$")]
    private static partial Regex SourceFile();

    [GeneratedRegex(@"^[a-z][a-z0-9-]+(\.[a-z][a-z0-9-]+)+$")]
    private static partial Regex DottedKey();

    [GeneratedRegex(@"^(?=.*[a-z])[A-Z]\w+(\.[A-Z]\w+)*$")]
    private static partial Regex DottedName();
}
