using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Actors.Content.TableDriver;

namespace Checkpoint.Tests.Actors.Content;

public sealed class MissedChangesTests
{
    private const int Updates = 4_000;

    [Theory(DisplayName = "Who makes up for what he missed has what the table has, from whatever update on that it can tell of; of each section he is told once")]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Category", "Long")]
    public void Makes_up(int seed)
    {
        var random = new Random(seed);
        var driver = new TableDriver(Attributes(maxSections: 40));
        List<Dictionary<SectionId, long>> states = [new()];
        while (states.Count <= Updates)
        {
            Change(driver, Id($"s{random.Next(40)}"), random);
            states.Add(driver.Table.Select(SectionsChosen.Any, 0).ToDictionary(id => id, id => driver.Table.Outline(id)!.Value.Sequence));
        }

        var known = Enumerable.Range(0, states.Count).Where(after => driver.Table.KnowsChangesAfter(after)).ToList();
        Assert.InRange(known.Count, 512, Updates); // It forgets deletions, and not before there are so many.
        Assert.Equal(Enumerable.Range(known[0], known.Count), known);
        foreach (var after in known)
        {
            var state = new Dictionary<SectionId, long>(states[after]);
            var missed = Find(driver.Table, after, slice: ContentWork.PerElement);
            Assert.Equal(missed.Count, missed.DistinctBy(one => one.Change.Id).Count());
            Assert.All(missed, one => Assert.InRange(one.Position, after + 1, driver.Table.Sequence));
            foreach (var (position, change) in missed)
                if (change.Kind == SectionChangeKind.Overwritten)
                    state[change.Id] = position;
                else
                    state.Remove(change.Id);
            Assert.Equal(states[^1].OrderBy(pair => pair.Value), state.OrderBy(pair => pair.Value));
        }
    }

    [Fact(DisplayName = "A table that was filled knows nothing from before; ids too long to be kept are forgotten at once")]
    public void Does_not_know()
    {
        var driver = new TableDriver(Attributes(maxIdSize: 20_000)).Create("a").Create("b");
        var copy = SectionTable.Empty(driver.Table.Attributes, driver.Table.Sequence, new());
        Assert.Equal((true, false, true), (driver.Table.KnowsChangesAfter(0), copy.KnowsChangesAfter(1), copy.KnowsChangesAfter(2)));

        var huge = new SectionId(new byte[20_000]);
        driver.Do(new ContentOp.CreateSection(huge, AisTime.End, default));
        driver.Do(new ContentOp.DeleteSection(huge));

        Assert.Equal((false, true), (driver.Table.KnowsChangesAfter(3), driver.Table.KnowsChangesAfter(4)));
        Assert.Empty(Find(driver.Table, 4, long.MaxValue));
    }

    [Fact(DisplayName = "What a deletion leaves behind is counted, and costs less than the section did")]
    public void Costs()
    {
        var driver = new TableDriver();
        for (var round = 0; round < 2_000; round++)
        {
            driver.Create("a");
            var before = Bytes();
            driver.Do(new ContentOp.DeleteSection(Id("a")));
            Assert.InRange(Bytes(), 1, before - 1);
        }

        Assert.InRange(Bytes(), 1, 100_000);

        long Bytes() => driver.Table.FootprintBytes + driver.Table.DeletionsBytes;
    }

    private static void Change(TableDriver driver, SectionId id, Random random)
    {
        if (driver.Table.Outline(id) is null)
            driver.Do(new ContentOp.CreateSection(id, AisTime.End, Bytes(3)));
        else if (random.Next(3) == 0)
            driver.Do(new ContentOp.DeleteSection(id));
        else if (random.Next(2) == 0)
            driver.Do(new ContentOp.Overwrite(id, Bytes(2)));
        else
            driver.Do(Write((id, 1, Bytes(1))));
    }

    private static IReadOnlyList<MissedChange> Find(SectionTable table, long after, long slice)
    {
        var search = new MissedChanges(table, after);
        while (!search.Step(slice))
        {
        }

        return search.Found!;
    }
}
