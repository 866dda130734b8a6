using System.Text.Json;
using System.Text.Json.Serialization;
using MemoryPack;

namespace Checkpoint.Tests.Api;

/// <summary>What the READMEs say about two versions of a type, which meet in a rolling deployment.</summary>
public sealed partial class TypeVersionTests
{
    [Fact(DisplayName = "With JSON each version reads the other, and the old one keeps a new property only with JsonExtensionData")]
    public void Json()
    {
        var types = VersionJson.Default;
        var old = Pass<TolerantNew, TolerantOld>(new("a", 7), types.TolerantNew, types.TolerantOld);
        Assert.Equal(new("a", 0), Pass<TolerantOld, TolerantNew>(old, types.TolerantOld, types.TolerantNew));

        var keeping = Pass<TolerantNew, KeepingOld>(new("a", 7), types.TolerantNew, types.KeepingOld);
        Assert.Equal(new("b", 7), Pass<KeepingOld, TolerantNew>(keeping with { Name = "b" }, types.KeepingOld, types.TolerantNew));
    }

    [Fact(DisplayName = "A version-tolerant type of MemoryPack is read both ways, and the old version drops the new member")]
    public void Tolerant()
    {
        var old = Pack<TolerantNew, TolerantOld>(new("a", 7));

        Assert.Equal(new("a", 0), Pack<TolerantOld, TolerantNew>(old));
    }

    [Fact(DisplayName = "Of a plain type of MemoryPack only the new version reads the other, and the old one's error says where to look")]
    public void Plain()
    {
        Assert.Equal(new("a", 0), Pack<PlainOld, PlainNew>(new("a")));

        var fault = Assert.Throws<MemoryPackSerializationException>(() => Pack<PlainNew, PlainOld>(new("a", 7)));
        Assert.Contains("see 'Changing a type'", fault.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A type that has become version-tolerant cannot read what it has stored before")]
    public void Made_tolerant() => Assert.Throws<MemoryPackSerializationException>(() => Pack<PlainOld, TolerantOld>(new("Alice")));

    private static TReader Pass<TWriter, TReader>(TWriter value, SectionCodec<TWriter> writer, SectionCodec<TReader> reader) =>
        reader.Decode("s", writer.Encode(value));

    private static TReader Pack<TWriter, TReader>(TWriter value)
        where TWriter : class, IMemoryPackable<TWriter>
        where TReader : class, IMemoryPackable<TReader> =>
        Pass(value, CheckpointMemoryPack.Codec<TWriter>(), CheckpointMemoryPack.Codec<TReader>());

    [MemoryPackable]
    internal sealed partial record PlainOld(string Name);

    [MemoryPackable]
    internal sealed partial record PlainNew(string Name, int Count);

    [MemoryPackable(GenerateType.VersionTolerant, SerializeLayout.Sequential)]
    internal sealed partial record TolerantOld(string Name);

    [MemoryPackable(GenerateType.VersionTolerant, SerializeLayout.Sequential)]
    internal sealed partial record TolerantNew(string Name, int Count);

    internal sealed record KeepingOld(string Name)
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Others { get; set; }
    }

    [JsonSerializable(typeof(TolerantOld))]
    [JsonSerializable(typeof(TolerantNew))]
    [JsonSerializable(typeof(KeepingOld))]
    private sealed partial class VersionJson : JsonSerializerContext;
}
