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

    public static string Write<T>(T value, JsonTypeInfo<T> type)
    {
        var json = JsonSerializer.SerializeToNode(value, type)!.AsObject();
        json.Insert(0, "format", Format);
        return $"{json}\n";
    }

    /// <param name="source">The file, for the error.</param>
    public static T Read<T>(string text, JsonTypeInfo<T> type, string source)
    {
        try
        {
            var json = JsonNode.Parse(text) as JsonObject;
            var format = json?["format"]?.ToString() ?? throw new JsonException("it names no format");
            return format == $"{Format}"
                ? json.Deserialize(type)!
                : throw new CliFailure(ExitCode.LocalFile, $"{source} has format {format}, and this release reads {Format}", "use a later release");
        }
        catch (JsonException fault)
        {
            throw new CliFailure(ExitCode.LocalFile, $"{source} is damaged: {fault.Message}");
        }
    }
}
