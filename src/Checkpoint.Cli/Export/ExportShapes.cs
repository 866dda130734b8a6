using System.Text.Json.Serialization;

namespace Checkpoint.Cli.Export;

/// <summary>The records that describe an export file with <c>--json</c>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(ExportJson))]
[JsonSerializable(typeof(ExportListingJson))]
internal sealed partial class ExportShapes : JsonSerializerContext;
