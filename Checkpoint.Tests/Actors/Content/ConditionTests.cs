using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Actors.Content.TableDriver;

namespace Checkpoint.Tests.Actors.Content;

/// <summary>Changes that name the position of what their caller has read, and changes of content and expiration time in one.</summary>
public sealed class ConditionTests
{
    private static readonly SectionId A = Id("a");

    [Theory(DisplayName = "Every change of a section moves its position; what leaves it as it is does not")]
    [InlineData("write", true)]
    [InlineData("overwrite", true)]
    [InlineData("set", true)]
    [InlineData("expiration", true)]
    [InlineData("corrupt", true)]
    [InlineData("write nothing", false)]
    [InlineData("expire what is not due", false)]
    [InlineData("another section", false)]
    public void Moves(string what, bool moves)
    {
        var driver = new TableDriver().Create("a", 10).Create("b", 10);
        var read = PositionOf(driver);
        driver.Do(what switch
        {
            "write" => Write((A, 0, Bytes(1))),
            "overwrite" => new ContentOp.Overwrite(A, Bytes(10)),
            "set" => new ContentOp.Set(A, Bytes(10), 9_000),
            "expiration" => new ContentOp.SetExpiration(A, 9_000),
            "corrupt" => new ContentOp.Corrupt(A),
            "write nothing" => Write((A, 0, [])),
            "expire what is not due" => new ContentOp.ExpireSections([A], 5),
            _ => Write((Id("b"), 0, Bytes(1))),
        });

        var result = driver.Order(new ContentOp.IfUnchanged(read, new ContentOp.Set(A, Bytes(3, 3), ContentOp.Set.Kept)));

        Assert.Equal(moves ? AisStatus.FailedOperation : AisStatus.Ok, result.Status);
        driver.ApplyAll();
        Assert.Equal(!moves, driver.Table.Outline(A)!.Value.Size == 3);
    }

    [Fact(DisplayName = "Of several who have read the same, one gets through, though nothing is applied yet")]
    public void One_of_several()
    {
        var driver = new TableDriver().Create("a", 1);
        var read = PositionOf(driver);
        ContentOp[] changes = [new ContentOp.Set(A, Bytes(2), ContentOp.Set.Kept), new ContentOp.SetExpiration(A, 9_000), new ContentOp.DeleteSection(A)];

        Assert.Equal(
            [AisStatus.Ok, AisStatus.FailedOperation, AisStatus.FailedOperation],
            changes.Select(change => driver.Status(new ContentOp.IfUnchanged(read, change))));
    }

    [Fact(DisplayName = "A section that was deleted, and one that came again, have changed; the reason says what to do")]
    public void Came_again()
    {
        var driver = new TableDriver().Create("a", 1);
        var read = PositionOf(driver);
        var change = new ContentOp.IfUnchanged(read, new ContentOp.Set(A, Bytes(2), ContentOp.Set.Kept));
        driver.Do(new ContentOp.DeleteSection(A));

        var gone = driver.Order(change);
        driver.Create("a", 1);
        var again = driver.Order(change);

        Assert.Equal((AisStatus.FailedOperation, AisStatus.FailedOperation), (gone.Status, again.Status));
        Assert.Contains("Read again, and create it", gone.Reason, StringComparison.Ordinal);
        Assert.Contains("Read it again", again.Reason, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A condition needs a synchronous checkpoint")]
    public void Asynchronous()
    {
        var driver = new TableDriver(Attributes() with { Flags = CreationFlags.WriteActiveReplica }).Create("a", 1);
        Assert.Equal(AisStatus.BadOperation, driver.Status(new ContentOp.IfUnchanged(PositionOf(driver), new ContentOp.DeleteSection(A))));
    }

    [Fact(DisplayName = "Set creates or replaces, and leaves the expiration time or gives another one, in one update")]
    public void Set()
    {
        var driver = new TableDriver();
        Assert.Equal((3L, AisTime.End, 1L), Set(ContentOp.Set.Kept, 3));
        Assert.Equal((5L, 9_000L, 2L), Set(9_000, 5));
        Assert.Equal((2L, 9_000L, 3L), Set(ContentOp.Set.Kept, 2));
        Assert.Equal((4L, AisTime.End, 4L), Set(AisTime.End, 4));

        (long Size, long Expiration, long Position) Set(long expiration, int size)
        {
            var op = new ContentOp.Set(A, Bytes(size), expiration);
            Assert.Equal(AisStatus.Ok, driver.Order(op).Status);
            var pending = driver.Pending.Outline(A)!.Value;
            driver.ApplyAll();
            var section = driver.Table.Outline(A)!.Value;
            Assert.Equal((pending.Size, pending.ExpirationTime, pending.Sequence), (section.Size, section.ExpirationTime, section.Sequence));
            return (section.Size, section.ExpirationTime, section.Sequence);
        }
    }

    [Fact(DisplayName = "The default section is set without an id and takes no expiration time")]
    public void Default_section()
    {
        var driver = new TableDriver(Attributes(maxSections: 1));
        Assert.Equal(AisStatus.Ok, driver.Status(new ContentOp.Set(default, Bytes(3), ContentOp.Set.Kept)));
        Assert.Equal(AisStatus.InvalidParam, driver.Status(new ContentOp.Set(default, Bytes(3), 9_000)));
    }

    private static long PositionOf(TableDriver driver) => driver.Table.Outline(A)!.Value.Sequence;
}
