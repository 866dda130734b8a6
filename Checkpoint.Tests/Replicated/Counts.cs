using System.Text.Json.Serialization;

namespace Checkpoint.Tests.Replicated;

public sealed record Count(int Value, string Padding = "");

[JsonSerializable(typeof(Count))]
internal sealed partial class Counts : JsonSerializerContext
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public static SectionCodec<Count> Codec => Default.Count;
}
