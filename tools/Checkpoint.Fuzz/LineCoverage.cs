using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Checkpoint.Protocol;

namespace Checkpoint.Fuzz;

/// <summary>
/// Reads coverlet's JSON report and counts only the lines that decode. Encoders share files with them, but no input can reach them all.
/// </summary>
internal static partial class LineCoverage
{
    private const int PercentMin = 90;

    /// <summary>Prefixes of the methods that encode, or that inspect what is to be encoded.</summary>
    private static readonly string[] Encoders =
        ["Write", "Encode", "Size", "ManifestOf", "Preamble", "LaneOf", "ItemsOf", "EstimateBytes", "KindOf", "Copied"];

    /// <returns>Whether enough lines were reached.</returns>
    public static bool Report(Target target, string coverletJson, TextWriter output)
    {
        using var report = JsonDocument.Parse(File.ReadAllBytes(coverletJson));
        var lines = (
            from assembly in report.RootElement.EnumerateObject()
            from file in assembly.Value.EnumerateObject()
            where target.Files.Contains(Path.GetFileName(file.Name))
            from type in file.Value.EnumerateObject()
            from method in type.Value.EnumerateObject()
            where IsDecoder(target, method.Name)
            from line in method.Value.GetProperty("Lines").EnumerateObject()
            group line.Value.GetInt32() by (File: Path.GetFileName(file.Name), Number: int.Parse(line.Name, CultureInfo.InvariantCulture))).ToList();
        var missed = lines.Where(hits => hits.Max() == 0).Select(hits => hits.Key).ToList();
        var absent = target.Files.Except(lines.Select(hits => hits.Key.File)).ToList();

        foreach (var file in missed.Order().GroupBy(line => line.File, line => line.Number))
            output.WriteLine($"  not reached: {file.Key}: {string.Join(", ", file)}");
        foreach (var file in absent)
            output.WriteLine($"  {file} has no decoding lines in the report; correct {target.GetType().Name}.{nameof(Target.Files)}");
        var percent = 100.0 * (lines.Count - missed.Count) / lines.Count;
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"the decoder: {percent:0.0} % of {lines.Count} lines reached"));
        return percent >= PercentMin && absent.Count == 0;
    }

    /// <param name="signature">As coverlet writes it: <c>RETURN TYPE::METHOD(PARAMETERS)</c>.</param>
    private static bool IsDecoder(Target target, string signature)
    {
        var name = SourceMethod().Match(signature).Groups["name"].Value;
        return !Encoders.Any(encoder => name.StartsWith(encoder, StringComparison.Ordinal))
            && !target.Elsewhere.Contains(name)
            && !signature.Contains(nameof(WireWriter), StringComparison.Ordinal);
    }

    /// <summary>
    /// For a lambda, a local function or an async method, the compiler puts the name of the source method in angle brackets.
    /// </summary>
    [GeneratedRegex(@"[/:]<+(?<name>\w+)>|::(?<name>[\w.]+)")]
    private static partial Regex SourceMethod();
}
