using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Checkpoint.Cli.Clusters;

/// <summary>The stored form of a plan and of a manifest.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ClusterPlan))]
[JsonSerializable(typeof(BundleManifest))]
internal sealed partial class ClusterJson : JsonSerializerContext
{
    private const int Format = 1;

    /// <summary>Release 0.7 would drop a plan's mirrors, and would set a mirror's machine up as a host.</summary>
    private const int FormatWithMirrors = 2;

    public static string Write<T>(T value, JsonTypeInfo<T> type)
    {
        var json = JsonSerializer.SerializeToNode(value, type)!.AsObject();
        var needsMirrors = value is ClusterPlan { Mirrors: not null } || (value is BundleManifest bundle && bundle.Cluster.IsMirror(bundle.Machine));
        json.Insert(0, "format", needsMirrors ? FormatWithMirrors : Format);
        return $"{json}\n";
    }

    /// <param name="source">The file, for the error.</param>
    public static T Read<T>(string text, JsonTypeInfo<T> type, string source)
    {
        try
        {
            var json = JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject;
            var written = json?["format"]?.ToString() ?? throw new JsonException("it names no format");
            if (!int.TryParse(written, NumberStyles.None, CultureInfo.InvariantCulture, out var format) || format < Format)
                throw new JsonException($"its format must be a whole number, such as {Format} or {FormatWithMirrors}");
            if (format > FormatWithMirrors)
                throw new CliFailure(
                    ExitCode.LocalFile,
                    $"{source} has format {format}, and this release reads up to {FormatWithMirrors}",
                    "use a later release");
            var value = json.Deserialize(type)!;
            var plan = value as ClusterPlan ?? (value as BundleManifest)!.Cluster;
            return plan.FindFault() is { } fault ? throw new JsonException(fault) : value;
        }
        catch (JsonException fault)
        {
            throw new CliFailure(ExitCode.LocalFile, $"{source} is damaged: {ReasonOf(fault)}");
        }
    }

    /// <summary>The serializer's own messages name types of .NET.</summary>
    private static string ReasonOf(JsonException fault) => fault.Path switch
    {
        null => fault.Message,
        var path when fault.Message.Split("missing required properties including: ") is [_, var names] => $"{path} lacks {names}",
        var path => $"{path} has a value of the wrong kind",
    };
}
