using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Actors.Content.TableDriver;

namespace Checkpoint.Tests.Actors.Content;

public sealed class FillTests
{
    [Fact(DisplayName = "Chunks make the same table with the same parts, while writes go on at the source")]
    public void Fill_while_writing()
    {
        var driver = new TableDriver(Attributes(maxSections: 500, maxSectionSize: 1_000_000));
        for (var count = 0; count < 200; count++)
            driver.Create($"s{count}", count * 50, (byte)count, expiration: count % 3 == 0 ? 5000 + count : AisTime.End);
        driver.Do(Write((Id("s7"), 400_000, Bytes(10, 3))));
        driver.Do(new ContentOp.Corrupt(Id("s9")));
        var (expected, parts) = (Describe(driver.Table), PartsOf(driver.Table));
        using var snapshot = driver.Table.Snapshot();
        driver.Do(Write((Id("s7"), 0, Bytes(100_000, 9))));
        driver.Do(new ContentOp.DeleteSection(Id("s8")));

        var builder = BuilderOf(snapshot);
        for (var index = 0; snapshot.HasChunk(index); index++)
        {
            var chunk = snapshot.EncodeChunk(index);
            Assert.True(chunk.Length <= ContentLimits.ChunkSizeMaxBytes);
            Assert.Equal(chunk.ToArray(), snapshot.EncodeChunk(index).ToArray());
            builder.Take(chunk);
            driver.Do(new ContentOp.Overwrite(Id($"s{100 + index}"), Bytes(5_000, 1)));
        }

        Assert.True(builder.Taken > 5);
        var filled = builder.Build();
        Assert.Equal(expected, Describe(filled));
        Assert.Equal(parts, PartsOf(filled));
        Assert.Equal((snapshot.Sequence, 1), (filled.Sequence, filled.CorruptCount));
    }

    [Fact(DisplayName = "An empty table is filled by one chunk, a default section too")]
    public void Empty()
    {
        Assert.Equal(0, Fill(new TableDriver().Table).Count);
        var filled = Fill(new TableDriver(Attributes(maxSections: 1)).Table);
        Assert.Equal((1, 5L), (filled.Count, filled.Describe(default)!.LastUpdate));
    }

    [Fact(DisplayName = "Ids and pages of the largest size fit their chunks")]
    public void Largest()
    {
        var driver = new TableDriver(Attributes(maxSectionSize: 200_000, maxIdSize: 65_535));
        var id = new SectionId(Bytes(65_535, 7));
        driver.Do(new ContentOp.CreateSection(id, AisTime.End, Bytes(100_000, 2)));
        Assert.Equal(Describe(driver.Table), Describe(Fill(driver.Table)));
    }

    [Fact(DisplayName = "A fill with a missing chunk is not complete and gives no table")]
    public void Missing()
    {
        var snapshot = new TableDriver().Create("a", 90_000).Create("b", 90_000).Table.Snapshot();
        var builder = BuilderOf(snapshot);
        builder.Take(snapshot.EncodeChunk(0));
        Assert.Throws<WireFormatException>(() => BuilderOf(snapshot).Take(snapshot.EncodeChunk(1)));
        Assert.False(builder.IsComplete);
        Assert.Throws<WireFormatException>(() => builder.Build());
    }

    [Fact(DisplayName = "A chunk of another snapshot, a torn one and a wrong version are refused")]
    public void Foreign()
    {
        var snapshot = new TableDriver().Create("a", 100).Table.Snapshot();
        var chunk = snapshot.EncodeChunk(0).ToArray();
        var builder = new TableBuilder(snapshot.Attributes, snapshot.Sequence + 1, new());
        Assert.Throws<WireFormatException>(() => builder.Take(chunk));
        for (var length = 0; length < chunk.Length; length++)
            Assert.Throws<WireFormatException>(() => BuilderOf(snapshot).Take(chunk[..length]));
        chunk[0] = 1;
        Assert.Throws<WireFormatException>(() => BuilderOf(snapshot).Take(chunk));
    }

    [Fact(DisplayName = "A chunk with any one byte changed is refused, or gives a table that can be read")]
    public void Damaged()
    {
        var snapshot = new TableDriver().Create("a", 10, expiration: 5_000).Create("b", 3).Table.Snapshot();
        var refused = 0;
        for (var at = 0; at < snapshot.EncodeChunk(0).Length; at++)
        {
            var (chunk, builder) = (snapshot.EncodeChunk(0).ToArray(), BuilderOf(snapshot));
            chunk[at] ^= 0x41;
            if (Record.Exception(() => builder.Take(chunk)) is { } failure)
                refused += Assert.IsType<WireFormatException>(failure) is not null ? 1 : 0;
            else
                Assert.Equal(2, builder.Build().Select(SectionsChosen.Any, 0).Count(id => builder.Build().BytesOf(id).Length > 0));
        }

        Assert.InRange(refused, 50, 200);
    }

    internal static SectionTable Fill(SectionTable source)
    {
        using var snapshot = source.Snapshot();
        var builder = BuilderOf(snapshot);
        for (var index = 0; snapshot.HasChunk(index); index++)
            builder.Take(snapshot.EncodeChunk(index));
        return builder.Build();
    }

    internal static string PartsOf(SectionTable table)
    {
        using var snapshot = table.Snapshot();
        return string.Join('\n', snapshot.Parts.Select(part => $"{part.Stamp} {PagesOf(part)}"));
    }

    private static TableBuilder BuilderOf(TableSnapshot snapshot) => new(snapshot.Attributes, snapshot.Sequence, new ContentMemory { IsPoisoned = true });

    /// <summary>Everything that an observer can see of a table.</summary>
    internal static string Describe(SectionTable table) => string.Join('\n', table.Select(SectionsChosen.Any, 0)
        .OrderBy(id => id.ToString(), StringComparer.Ordinal)
        .Select(id => $"{id} {table.Outline(id)} {Convert.ToHexString(table.BytesOf(id))}")
        .Append($"{table.Count} {table.BytesUsed} {table.FootprintBytes} {table.CorruptCount} {table.NextExpiration} {table.Sequence}"));
}
