using System.Runtime.InteropServices;
using Checkpoint.Actors.Dispatch;

namespace Checkpoint.Tests.Actors.Dispatch;

public sealed class TimeSliceTests
{
    private static readonly bool IsHeeded = Environment.OSVersion.Version >= new Version(6, 12);

    [Fact(DisplayName = "A thread gets the time slice that it asks for where the kernel knows of that, keeps its priority, and hands nothing on")]
    public void Asked() => OnThread(() =>
    {
        var before = TimeSlice.Read();
        var isAsked = IsHeeded && before is { Policy: 0, Nice: >= 0 };

        TimeSlice.Shorten();
        Assert.Equal(isAsked ? TimeSlice.Short : before?.Runtime, TimeSlice.Read()?.Runtime);
        TimeSlice.Lengthen();
        Assert.Equal(isAsked ? TimeSlice.Long : before?.Runtime, TimeSlice.Read()?.Runtime);

        Assert.Equal((before?.Policy, before?.Nice), (TimeSlice.Read()?.Policy, TimeSlice.Read()?.Nice));
        OnThread(() => Assert.Equal(before?.Runtime, TimeSlice.Read()?.Runtime));
    });

    [Fact(DisplayName = "A policy that the operator has chosen stays as it is")]
    public void Chosen() => OnThread(() =>
    {
        const int batch = 3;
        var priority = 0;
        Assert.Equal(0, sched_setscheduler(0, batch, ref priority));
        var before = TimeSlice.Read();

        TimeSlice.Shorten();

        Assert.Equal(before, TimeSlice.Read());
    });

    private static void OnThread(Action work)
    {
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(work));
        thread.Start();
        thread.Join();
        Assert.Null(failure);
    }

    [DllImport("libc")]
    private static extern int sched_setscheduler(int thread, int policy, ref int priority);
}
