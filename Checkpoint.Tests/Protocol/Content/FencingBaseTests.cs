using Checkpoint.Protocol;

namespace Checkpoint.Tests.Protocol.Content;

public sealed class FencingBaseTests
{
    private const long Now = 1_800_000_000 * AisTime.NanosecondsPerSecond;
    private const long Day = 86_400 * AisTime.NanosecondsPerSecond;

    private static readonly IncarnationId Random = new(new Guid("00112233-4455-4677-8899-aabbccddeeff"));

    [Fact(DisplayName = "An incarnation of an earlier release keeps counting by views")]
    public void Earlier_release() => Assert.Equal(2199023255554, Fencing(Random, view: 2, sequence: 2));

    [Theory(DisplayName = "A new incarnation begins above one that counted by views, however many views that had")]
    [InlineData(2)]
    [InlineData(5_000)]
    [InlineData(100_000)]
    public void After_an_earlier_release(long view) =>
        Assert.True(Fencing(FencingBase.Next(Random, Now, view + 1, (Random, Now - Day)), view + 1, 2) > Fencing(Random, view, 1_000_000));

    [Theory(DisplayName = "A new incarnation begins above the last one in the journal, wherever the clock stands and whatever the view's number")]
    [InlineData(-Day)]
    [InlineData(0)]
    [InlineData(Day)]
    public void Clock_moves(long by)
    {
        var last = FencingBase.Next(Random, Now, 9, null);

        Assert.True(Fencing(FencingBase.Next(Random, Now + by, 1, (last, Now)), 1, 2) > Fencing(last, 20, 900_000));
    }

    [Fact(DisplayName = "Without the journal a new incarnation begins above the last one by the clock")]
    public void Journal_is_lost() => Assert.True(
        Fencing(FencingBase.Next(Random, Now + AisTime.NanosecondsPerSecond, 1, null), 1, 2) > Fencing(FencingBase.Next(Random, Now, 900, null), 5_000, 900_000));

    private static long Fencing(IncarnationId life, long view, long sequence) =>
        FencingBase.Of(life) + sequence ?? new SectionOwner(default, Actors.Checkpoints.Some.A, view, sequence).Fencing;
}
