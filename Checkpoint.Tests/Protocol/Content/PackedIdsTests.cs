using System.Collections;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Protocol.Content;

public sealed class PackedIdsTests
{
    private static readonly SectionId[] Ids = ["a", default, new(new byte[SectionId.LengthMaxBytes]), "last"];

    [Fact(DisplayName = "Ids of any length come back in their order, from the list and from the bytes of any list of sections")]
    public void Round_trip()
    {
        PackedIds packed = [.. Ids];
        packed.Trim();
        var bytes = ContentSamples.Encode(packed.Write);
        var reader = new WireReader(bytes);

        Assert.Equal(Ids, PackedIds.Read(ref reader));
        Assert.Equal(Ids, ((IEnumerable)packed).OfType<SectionId>());
        Assert.Equal([4, 0, 0, 0, .. ContentSamples.Encode(to => Array.ForEach(Ids, to.Section))], bytes);
        Assert.Equal(5 + SectionId.LengthMaxBytes + (4 * sizeof(int)), packed.Bytes);
        Assert.Throws<ArgumentOutOfRangeException>(() => packed[4]);
    }

    [Fact(DisplayName = "A list that announces more than it has is refused")]
    public void Torn() => Assert.Throws<WireFormatException>(() =>
    {
        var reader = new WireReader(new byte[] { 2, 0, 0, 0, 3, 0, 1, 2 });
        PackedIds.Read(ref reader);
    });
}
