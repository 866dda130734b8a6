using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Tests.Actors.Content;

/// <summary>Sections above 64 MiB in a table. They are mostly gaps, which take no memory.</summary>
public sealed class LargeCollectionTests
{
    private const byte PagedList = (byte)KeyType.List | RedisKeys.Paged;

    private static readonly SectionId Id = new("jobs");
    private static readonly byte[] Bytes = [1, 2, 3, 4];

    [Theory(DisplayName = "A patch across a threshold is read back, also from a snapshot and after a state transfer, and a deletion frees all")]
    [InlineData(64L << 20)]
    [InlineData(512L << 20)]
    [InlineData(1L << 30)]
    [InlineData(2L << 30)]
    [InlineData(4L << 30)]
    public void Thresholds(long threshold)
    {
        var table = TableWith(RedisKeys.Attributes, PagedList);
        Assert.Equal(AisStatus.Ok, Apply(table, new ContentOp.Patch(Id, AisTime.End, [new(Id, 0, new byte[1 << 20]), new(Id, threshold - 2, Bytes)])));
        using var transfer = table.Snapshot();
        var builder = new TableBuilder(table.Attributes, table.Sequence, new());
        while (transfer.HasChunk(builder.Taken))
            builder.Take(transfer.EncodeChunk(builder.Taken));
        using var snapshot = new SectionSnapshot(table, [Id]);

        Apply(table, new ContentOp.DeleteSection(Id));

        Assert.Equal(Bytes, builder.Build().Read([new(Id, threshold - 2, 4)]).Data[0].ToArray());
        Assert.Equal(Bytes, snapshot.Read(Id, threshold - 2, 9)!.Value.Data.ToArray());
        Assert.Equal(0, table.FootprintBytes);
        Assert.Equal(1, Assert.Single(table.Records.Parts).Count); // That record has the fencing number.
    }

    [Fact(DisplayName = "Only a paged collection of a Redis database grows beyond 64 MiB, and programs can neither write into it nor read it whole")]
    public void Others_keep_their_limits()
    {
        var patch = new ContentOp.Patch(Id, AisTime.End, [new(Id, RedisKeys.ValueMaxBytes, Bytes)]);
        var table = TableWith(RedisKeys.Attributes, PagedList);

        Assert.Equal(AisStatus.InvalidParam, Apply(TableWith(RedisKeys.Attributes, (byte)KeyType.Text), patch));
        Assert.Equal(AisStatus.InvalidParam, Apply(TableWith(RedisKeys.Attributes with { MaxSections = 5 }, PagedList), patch));
        Assert.Equal(AisStatus.Ok, Apply(table, patch));
        Assert.Equal(AisStatus.NoResources, table.Check(new ContentOp.Write([new(Id, 0, Bytes)]), new(table), () => 0).Result.Status);
        Assert.Equal(AisStatus.NoResources, table.Read([new(Id, 0, ReadElement.Whole)]).Status);
    }

    private static SectionTable TableWith(CreationAttributes attributes, byte type)
    {
        var table = new SectionTable(attributes);
        Apply(table, new ContentOp.Set(Id, Bytes, AisTime.End) { Tag = new(type, SectionTag.New) });
        return table;
    }

    private static AisStatus Apply(SectionTable table, ContentOp change)
    {
        var verdict = table.Check(new ContentOp.Transaction([], [change]), new(table), () => 0);
        if (verdict.Concrete is { } concrete)
            table.Apply(concrete, table.Sequence + 1, wallTime: 0);
        return verdict.Result.Status;
    }
}
