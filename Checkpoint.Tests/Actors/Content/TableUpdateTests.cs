using Checkpoint.Actors.Content;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Actors.Content.TableDriver;

namespace Checkpoint.Tests.Actors.Content;

/// <summary>An update in slices, a read in slices: the same as in one step.</summary>
public sealed class TableUpdateTests
{
    private static readonly CreationAttributes Attributes = TableDriver.Attributes(maxSections: 6, maxSectionSize: 200_000);

    [Theory(DisplayName = "An update in slices of any size makes what it makes in one step")]
    [InlineData(1, 1)]
    [InlineData(2, 5_000)]
    [InlineData(3, 100_000)]
    [Trait("Category", "Long")]
    public void Same(int seed, long slice)
    {
        var random = new Random(seed);
        SectionTable[] tables = [new(Attributes, 5), new(Attributes, 5)];
        for (var sequence = 1; sequence <= 60; sequence++)
        {
            var op = AnyOp(random);
            if (tables[0].Check(op, new PendingSections(tables[0]), () => 0).Concrete is null)
            {
                sequence--;
                continue;
            }

            var work = tables[0].WorkOf(op);
            var changes = tables[0].Apply(op, sequence, 1000 + sequence);
            var (update, steps) = (tables[1].Begin(op, sequence, 1000 + sequence), 0);
            for (; !update.Step(slice); steps++)
                Assert.True(update.IsPublishing);

            Assert.InRange(steps, 0, 1 + (3 * work / Math.Min(slice, ContentWork.PerElement)));
            Assert.Equal(changes, update.Changes);
            Assert.Equal(FillTests.Describe(tables[0]), FillTests.Describe(tables[1]));
            Assert.Equal(FillTests.PartsOf(tables[0]), FillTests.PartsOf(tables[1]));
        }
    }

    [Fact(DisplayName = "The deletion of a large section counts as the work of its pages, and is cut into slices")]
    public void Large_deletion()
    {
        var table = new TableDriver(Attributes).Create("a", 200_000).Table;
        var delete = new ContentOp.DeleteSection(Id("a"));
        Assert.InRange(table.WorkOf(delete), 200_000, 220_000);

        var (update, steps) = (table.Begin(delete, 2, 0), 1);
        while (!update.Step(2 * ContentLimits.PageSizeBytes))
            steps++;

        Assert.Equal((4, 0), (steps, table.Count));
    }

    [Fact(DisplayName = "A read in slices has one state, which it has found when it has looked everything up")]
    public void Reads()
    {
        var driver = new TableDriver(Attributes).Create("a", 100_000).Create("b", 10);
        ReadElement[] elements = [new(Id("a"), 0, ReadElement.Whole), new(Id("b"), 0, ReadElement.Whole), new(Id("a"), 99_000, 10_000)];
        var expected = driver.Table.Read(elements).Data.Select(data => data.ToArray()).ToArray();
        var reader = new SectionReader(driver.Table, elements, null);
        while (reader.NeedsTable)
            Assert.False(reader.Step(1));

        driver.Do(new ContentOp.Overwrite(Id("a"), Bytes(100_000, 9)));
        driver.Do(new ContentOp.Overwrite(Id("b"), Bytes(10, 9)));
        while (!reader.Step(20_000))
            Assert.False(reader.NeedsTable);

        Assert.Equal(expected, reader.Read.Data.Select(data => data.ToArray()));
    }

    [Theory(DisplayName = "A read reserves what its answer gives back when it has been sent, a section's head included")]
    [InlineData(false)]
    [InlineData(true)]
    public void Reserves(bool withHead)
    {
        var driver = new TableDriver(Attributes).Create("a", 100);
        var account = new ByteBudget("of answers", 8L << 20, TimeProvider.System).Open(8L << 20, Assert.Fail);
        var reader = new SectionReader(driver.Table, [new(Id("a"), 0, ReadElement.Whole)], null, new Reservation(account), withHead);
        Assert.True(reader.Step(long.MaxValue));

        var answer = new SessionProtocol.Data(Assert.IsType<QueryResult.Read>(reader.Result).Data);
        Assert.Equal(SessionRoom.BytesOf(new SessionProtocol.Answer(1, AisStatus.Ok, Body: answer)), account.Reserved);
    }

    [Fact(DisplayName = "While a change of very many elements is pending nothing is known of the head, and everything after it is known when it is applied")]
    public void Opaque()
    {
        var table = new SectionTable(Attributes);
        var pending = new PendingSections(table, elementsMax: 2, bytesMax: 100);
        ContentOp[] ops =
        [
            new ContentOp.CreateSection(Id("a"), AisTime.End, Bytes(3)),
            Write((Id("a"), 0, Bytes(5)), (Id("a"), 5, Bytes(1)), (Id("a"), 6, Bytes(1))),
            Write((Id("a"), 7, Bytes(1))),
            Write((Id("a"), 0, Bytes(1)), (Id("a"), 0, Bytes(1)), (Id("a"), 20, Bytes(1))),
            new ContentOp.Overwrite(Id("a"), Bytes(101)),
        ];
        for (var index = 0; index < ops.Length; index++)
            pending.Add(ops[index], index + 1, 10);
        List<(bool IsOpaque, long Size, bool NeedsMark)> seen = [];
        for (var index = 0; index < ops.Length; index++)
        {
            table.Apply(ops[index], index + 1, 10);
            pending.Remove(index + 1);
            seen.Add((pending.IsOpaque, pending.BytesUsed, pending.NeedsMark([new(Id("a"), 0, 1)])));
            Assert.Equal(index < ops.Length - 1, pending.Touches(Id("zzz")) || pending.Touches(Id("a")));
        }

        Assert.Equal([(true, 3, true), (true, 8, true), (true, 8, true), (false, 101, true), (false, 101, false)], seen);
    }

    private static ContentOp AnyOp(Random random)
    {
        SectionId AnyId() => Id($"s{random.Next(5)}");
        byte[] Data() => Bytes(random.Next(3) == 0 ? random.Next(150_000) : random.Next(40), (byte)random.Next(1, 255));
        return random.Next(4) switch
        {
            0 => new ContentOp.CreateSection(AnyId(), random.Next(1, 1000), Data()),
            1 => new ContentOp.Overwrite(AnyId(), Data()),
            _ => Write([.. Enumerable.Range(0, random.Next(1, 12)).Select(_ => (AnyId(), (long)random.Next(50_000), Data()))]),
        };
    }
}
