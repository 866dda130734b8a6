using System.Text.Json.Serialization;

namespace Checkpoint.Cli.Mirrors;

/// <summary>The records that a promotion and the mirror's demonstration print with <c>--json</c>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(MirrorDemoJson))]
[JsonSerializable(typeof(PromotionJson))]
internal sealed partial class MirrorShapes : JsonSerializerContext;
