using System.Runtime.InteropServices;

namespace Checkpoint.Trials.Sweep;

/// <summary>CPU times with the kernel's precision. <see cref="Process.TotalProcessorTime"/> counts in steps of 10 ms.</summary>
internal static class ProcessorTime
{
    /// <summary>RUSAGE_CHILDREN.</summary>
    private const int Children = -1;

    /// <summary>The numbers in a struct rusage, which begins with two times in seconds and microseconds.</summary>
    private const int UsageFields = 18;

    public static TimeSpan Of(IEnumerable<int> pids) => TimeSpan.FromTicks(pids.Sum(pid => Of(pid).Ticks));

    public static TimeSpan OfEndedChildren()
    {
        var usage = new long[UsageFields];
        if (getrusage(Children, usage) != 0)
            throw new TrialException("the CPU time of ended programs cannot be read");
        return TimeSpan.FromSeconds(usage[0] + usage[2], microseconds: usage[1] + usage[3]);
    }

    private static TimeSpan Of(int pid)
    {
        var time = new long[2];
        if (clock_getcpuclockid(pid, out var clock) != 0 || clock_gettime(clock, time) != 0)
            throw new TrialException($"the process {pid} has ended");
        return TimeSpan.FromSeconds(time[0], microseconds: time[1] / 1000);
    }

    [DllImport("libc")]
    private static extern int getrusage(int who, [Out] long[] usage);

    [DllImport("libc")]
    private static extern int clock_getcpuclockid(int pid, out int clock);

    [DllImport("libc")]
    private static extern int clock_gettime(int clock, [Out] long[] time);
}
