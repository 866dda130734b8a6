using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// A command or HTTP request, and what the last release answered. Today's answer must have all of these facts, and may have more.
/// <code>
///   $ dump NAME one --json            what was run
///   exit 0                            the exit code or HTTP status
///   bytes 6869                        the whole standard output
///   out .sections[].size:number       a field of the JSON on standard output, with its type
///   error .error.code=12              a field of the JSON on standard error, with its value
/// </code>
/// </summary>
internal sealed partial record RecordedStep(string Line, string[] Facts)
{
    public string[] Words => [.. Word().Matches(Line).Select(word => word.Value.Trim('\''))];

    public static IEnumerable<RecordedStep> Read(string release, string file) => string.Join('\n', Release.Lines(release, file))
        .Split("\n\n", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .Select(block => block.Split('\n'))
        .Select(lines => new RecordedStep(lines[0]["$ ".Length..], lines[1..]));

    /// <returns>The recorded facts that this answer lacks.</returns>
    public string[] Missing(int exitCode, byte[] output, string error)
    {
        List<string> facts = [string.Create(CultureInfo.InvariantCulture, $"exit {exitCode}"), $"bytes {Convert.ToHexStringLower(output)}"];
        if (output is [(byte)'{' or (byte)'[', ..] && Facts.Any(fact => fact.StartsWith("out ", StringComparison.Ordinal)))
            facts.AddRange(Fields(output, "out "));
        facts.AddRange(error.Split('\n').Where(line => line.StartsWith('{')).SelectMany(line => Fields(Encoding.UTF8.GetBytes(line), "error ")));
        return [.. Facts.Except(facts)];
    }

    private static List<string> Fields(byte[] documents, string prefix)
    {
        List<string> fields = [];
        var reader = new Utf8JsonReader(documents, new JsonReaderOptions { AllowMultipleValues = true });
        while (reader.Read())
            fields.AddRange(Fields(JsonElement.ParseValue(ref reader), prefix));
        return fields;
    }

    private static IEnumerable<string> Fields(JsonElement value, string path) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(field => Fields(field.Value, $"{path}.{field.Name}")),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(item => Fields(item, $"{path}[]")).Append($"{path}:array"),
        JsonValueKind.String => [path, $"{path}:string", $"{path}={value.GetString()}"],
        JsonValueKind.Number => [path, $"{path}:number", $"{path}={value.GetRawText()}"],
        JsonValueKind.Null => [path],
        _ => [path, $"{path}:boolean", $"{path}={value.GetRawText()}"],
    };

    [GeneratedRegex(@"'[^']*'|\S+")]
    private static partial Regex Word();
}
