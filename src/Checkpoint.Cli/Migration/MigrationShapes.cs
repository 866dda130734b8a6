using System.Text.Json.Serialization;

namespace Checkpoint.Cli.Migration;

/// <summary>The records that <c>migrate</c> prints with <c>--json</c>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(MigrationJson))]
internal sealed partial class MigrationShapes : JsonSerializerContext;
