using System.Text.Json;
using System.Text.Json.Serialization;
using Checkpoint.Cli.Output;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace Checkpoint.Cli;

/// <summary>A failure as its user sees it: what happened and what to do next, on standard error.</summary>
public static class FailureReport
{
    public static void Write(Terminal terminal, CliFailure failure, bool json)
    {
        var status = failure.Status is { } known ? StatusText.NameOf(known) : null;
        if (json)
        {
            var error = new ErrorJson(failure.ExitCode, status, (int?)failure.Status, failure.Message, failure.Next);
            terminal.Error.WriteLine(JsonOutput.ToText(new(error), FailureShapes.Default.FailureJson));
            return;
        }

        var code = status is null ? "" : $"{status}: ";
        terminal.Error.WriteLine($"checkpoint: {code}{failure.Message}");
        if (failure.Next is not null)
            terminal.Error.WriteLine($"  next: {failure.Next}");
    }

    public static void Warn(Terminal terminal, IEnumerable<string> warnings, bool json)
    {
        foreach (var warning in warnings)
        {
            var line = json ? JsonSerializer.Serialize(new(warning), FailureShapes.Default.WarningJson) : $"checkpoint: warning: {warning}";
            terminal.Error.WriteLine(line);
        }
    }
}

internal sealed record FailureJson(ErrorJson Error);

internal sealed record ErrorJson(
    int ExitCode,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Status,
    [property: JsonIgnore(Condition = WhenWritingNull)] int? Code,
    string Message,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Next);

internal sealed record WarningJson(string Warning);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(FailureJson))]
[JsonSerializable(typeof(WarningJson))]
internal sealed partial class FailureShapes : JsonSerializerContext;
