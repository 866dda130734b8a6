using System.Text.Json.Serialization;

namespace Checkpoint.Cli.Commands;

/// <summary>The records that the commands of this folder print with <c>--json</c>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(CertsJson))]
[JsonSerializable(typeof(ConfigJson))]
[JsonSerializable(typeof(DeleteJson))]
[JsonSerializable(typeof(DemoJson))]
[JsonSerializable(typeof(DoctorJson))]
[JsonSerializable(typeof(DrainJson))]
[JsonSerializable(typeof(FaultJson))]
[JsonSerializable(typeof(ForceJson))]
[JsonSerializable(typeof(ForgetJson))]
[JsonSerializable(typeof(ImportJson))]
[JsonSerializable(typeof(PutJson))]
[JsonSerializable(typeof(RaiseJson))]
[JsonSerializable(typeof(RetentionJson))]
[JsonSerializable(typeof(ServeJson))]
[JsonSerializable(typeof(UnlinkJson))]
[JsonSerializable(typeof(UpgradeJson))]
[JsonSerializable(typeof(VerifyJson))]
internal sealed partial class CommandShapes : JsonSerializerContext;
