using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Actors.Content.TableDriver;

namespace Checkpoint.Tests.Actors.Content;

public sealed class EphemeralSectionTests
{
    private static readonly SectionOwner First = new(new(new Guid(1, 0, 0, new byte[8])), new("a:1", 7), 3, 1);
    private static readonly SectionOwner Second = new(new(new Guid(2, 0, 0, new byte[8])), new("b:1", 8), 3, 2);

    [Fact(DisplayName = "The end of a session deletes its sections, pending ones among them, and nobody else's")]
    public void Ended()
    {
        var driver = new TableDriver().Create("ordinary");
        driver.Do(Create("a", First));
        driver.Do(Create("b", Second));
        driver.Order(Create("c", First));
        driver.Order(new ContentOp.DeleteSection(Id("a")));
        driver.Order(Create("a", Second));
        driver.Order(Create("d", First));

        Assert.Equal(AisStatus.Ok, driver.Status(new ContentOp.DeleteEphemeral(First.Session, [])));
        Assert.Equal(AisStatus.NotExist, driver.Status(new ContentOp.DeleteEphemeral(First.Session, [])));
        for (var before = 0; before < 4; before++)
            driver.Apply();
        Assert.Equal([new(SectionChangeKind.OwnerEnded, Id("c"), 0, 0), new(SectionChangeKind.OwnerEnded, Id("d"), 0, 0)], driver.Apply());
        Assert.Equal(["a", "b", "ordinary"], driver.Table.Select(SectionsChosen.Any, 0).Select(id => id.ToString()).Order(StringComparer.Ordinal));
    }

    [Fact(DisplayName = "A section keeps its owner through every change, and a newcomer is told of it")]
    public void Kept()
    {
        var driver = new TableDriver();
        driver.Do(Create("a", First));
        driver.Do(new ContentOp.Overwrite(Id("a"), Bytes(40_000)));
        driver.Do(new ContentOp.SetExpiration(Id("a"), 9_000));
        driver.Do(Write((Id("a"), 3, Bytes(5))));
        driver.Do(new ContentOp.Corrupt(Id("a")));
        Assert.Equal(First, driver.Table.Outline(Id("a"))?.Owner);

        var filled = FillTests.Fill(driver.Table);

        Assert.Equal(First, filled.Outline(Id("a"))?.Owner);
        Assert.Equal([Id("a")], filled.Ephemeral.Of(First.Session));
    }

    [Fact(DisplayName = "Fencing numbers rise within a checkpoint's life, in its later views too, and a life that a later view begins has higher ones from its first update on")]
    public void Fencing()
    {
        (long View, long Sequence)[] inOrder = [(3, 2), (3, 9), (4, 10), (9, (1L << 40) - 1), (10, 2), (10, 3), ((1L << 23) - 1, 2)];
        var numbers = inOrder.Select(update => (First with { View = update.View, Sequence = update.Sequence }).Fencing).ToList();
        Assert.Equal(numbers.Distinct().Order(), numbers);
        Assert.True(numbers[0] > 0);
    }

    [Fact(DisplayName = "Only a synchronous checkpoint takes ephemeral sections")]
    public void Asynchronous()
    {
        var driver = new TableDriver(Attributes() with { Flags = CreationFlags.WriteActiveReplica });
        Assert.Equal(AisStatus.InvalidParam, driver.Status(Create("a", First)));
    }

    private static ContentOp.CreateSection Create(string id, SectionOwner owner) => new(Id(id), AisTime.End, Bytes(3)) { Owner = owner };
}
