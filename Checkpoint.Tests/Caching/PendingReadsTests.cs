using Checkpoint.Caching;

namespace Checkpoint.Tests.Caching;

public sealed class PendingReadsTests
{
    private const int Many = 2000;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory(DisplayName = "Repeated reads wait longer only at a busy server of a large cache that has room, and none is dropped")]
    [InlineData(2, Many, 99, 30)]
    [InlineData(2, Many, 7, 7)]
    [InlineData(2, Many, 0, 2)]
    [InlineData(2, 10, 99, 2)]
    [InlineData(2, 70_000, 99, 2)]
    [InlineData(0.5, Many, 99, 0.5)]
    public void End_of_the_period(double period, int entries, double halfFullAt, double recordedAt)
    {
        var reads = SetAndRead(period, entries);
        var now = TimeSpan.Zero;
        SectionId[] due = [];
        while (due.Length == 0)
        {
            now = reads.NextWork;
            if (now >= reads.NextCheck)
                reads.Checked(hasRoom: now < At(halfFullAt), now);
            due = reads.TakeDue(now);
        }

        Assert.Equal((At(recordedAt), entries), (now, due.Length));
        Assert.True(reads.IsEmpty);
    }

    [Fact(DisplayName = "An old check for room does not extend the period")]
    public void Late_check()
    {
        var reads = SetAndRead(period: 2, Many);

        reads.Checked(hasRoom: true, At(1.5));

        Assert.Empty(reads.TakeDue(At(2.4)));
        Assert.Equal(Many, reads.TakeDue(At(2.5)).Length);
    }

    [Fact(DisplayName = "The first read of an entry is recorded at once, however much room there is")]
    public void First_read()
    {
        var reads = SetAndRead(period: 2, Many);
        reads.Checked(hasRoom: true, At(1.5));

        reads.WasRead("other", Hour, At(2.1));

        Assert.Equal("other", Assert.Single(reads.TakeDue(At(2.1))).ToString());
    }

    [Fact(DisplayName = "An entry that was set, was removed or has expired since its read is not touched")]
    public void Needless_touches()
    {
        var reads = SetAndRead(period: 2, entries: 4);

        reads.WasSet("0", At(1));
        reads.Forget("1");
        reads.WasRead("2", life: At(0.5), At(1));

        Assert.Equal("3", Assert.Single(reads.TakeDue(At(2))).ToString());
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private static PendingReads SetAndRead(double period, int entries)
    {
        var reads = new PendingReads(At(period));
        for (var number = 0; number < entries; number++)
        {
            reads.WasSet($"{number}", TimeSpan.Zero);
            reads.WasRead($"{number}", Hour, TimeSpan.Zero);
        }

        return reads;
    }
}
