namespace Checkpoint.Trials.Soak;

/// <summary>What a host uses at one moment. Its resident memory and its store are in MiB.</summary>
public sealed record Usage(double Memory, int Descriptors, int Threads, double Store)
{
    private const double Mebibyte = 1 << 20;

    /// <summary>The part of the memory that holds objects, content and stacks. A leak would be here.</summary>
    public double Anonymous { get; init; }

    /// <summary>The part that holds compiled code, and the cache that the host shares with its programs.</summary>
    public double Shared { get; init; }

    public static Usage Of(TrialHost host) => new(
        host.Usage.ResidentBytes / Mebibyte,
        Directory.GetFileSystemEntries($"/proc/{host.Pid}/fd").Length,
        Directory.GetFileSystemEntries($"/proc/{host.Pid}/task").Length,
        new DirectoryInfo(host.StoreDirectory).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length) / Mebibyte)
    {
        Anonymous = host.StatusBytes("RssAnon:") / Mebibyte,
        Shared = host.StatusBytes("RssShmem:") / Mebibyte,
    };
}

/// <summary>Prints a host's usage of each minute, and compares the means of the last two quarters of the run.</summary>
public sealed class UsageHistory(TrialReport report)
{
    /// <summary>In a shorter run, a host is still warming up in the second half.</summary>
    public const int JudgedFromMinutes = 40;

    private readonly List<Usage> _minutes = [];

    public void Add(Usage usage)
    {
        _minutes.Add(usage);
        report.Say($"minute {_minutes.Count}: memory {usage.Memory:0.0} MiB ({usage.Anonymous:0.0} anonymous, {usage.Shared:0.0} shared), "
            + $"{usage.Descriptors} descriptors, {usage.Threads} threads, store {usage.Store:0.0} MiB");
    }

    public void Judge()
    {
        if (_minutes.Count < JudgedFromMinutes)
        {
            report.Say($"growth is not judged in a run of less than {JudgedFromMinutes} minutes");
            return;
        }

        ExpectLevel("anonymous memory, MiB", usage => usage.Anonymous, before => before * 1.05);
        ExpectLevel("descriptors", usage => usage.Descriptors, before => before + 4);
        ExpectLevel("threads", usage => usage.Threads, before => before + 2);
        ExpectLevel("store, MiB", usage => usage.Store, before => before * 1.1);
    }

    private void ExpectLevel(string what, Func<Usage, double> figure, Func<double, double> limitAfter)
    {
        var quarter = _minutes.Count / 4;
        var third = _minutes.SkipLast(quarter).TakeLast(quarter).Average(figure);
        var last = _minutes.TakeLast(quarter).Average(figure);
        var limit = limitAfter(third);
        report.Check(last <= limit, $"{what}: {third:0.0} in the third quarter, {last:0.0} in the last; the limit is {limit:0.0}");
    }
}
