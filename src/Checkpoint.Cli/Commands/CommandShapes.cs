using System.Text.Json.Serialization;

namespace Checkpoint.Cli.Commands;

/// <summary>The records that the commands of this folder print with <c>--json</c>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(RetentionJson))]
[JsonSerializable(typeof(UnlinkJson))]
internal sealed partial class CommandShapes : JsonSerializerContext;
