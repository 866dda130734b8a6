using System.Text.Json.Serialization;

namespace Checkpoint.Cli.Views;

/// <summary>The records that the views of this folder give for <c>--json</c>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(ChangeJson))]
[JsonSerializable(typeof(DetailJson))]
[JsonSerializable(typeof(GapJson))]
[JsonSerializable(typeof(IEnumerable<ListRowJson>), TypeInfoPropertyName = "ListJson")]
[JsonSerializable(typeof(IEnumerable<TakeoverJson>), TypeInfoPropertyName = "TakeoversJson")]
[JsonSerializable(typeof(IEnumerable<UserJson>), TypeInfoPropertyName = "UsersJson")]
[JsonSerializable(typeof(MirrorJson))]
[JsonSerializable(typeof(SectionJson))]
[JsonSerializable(typeof(StatusJson))]
internal sealed partial class ViewShapes : JsonSerializerContext;
