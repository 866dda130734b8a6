using Checkpoint.Hosting;

namespace Checkpoint.Tests.Processes;

/// <summary>Closing any descriptor of a file drops all POSIX locks that the process has on it, and SQLite relies on those locks.</summary>
[Trait("Category", "Long")]
public sealed class JournalLockSpecs
{
    [Fact(DisplayName = "A host keeps its lock on the SQLite journal through SIGHUP, so that no other program deletes the write-ahead log")]
    public async Task Reload_keeps_the_lock()
    {
        await using var cluster = HostCluster.Of(1);
        var host = cluster.Start(0);
        await host.ReadyAsync();
        var journal = Path.Combine(cluster.Directory, "journal.db");
        var locks = LocksOn(journal, host.Pid);

        host.Hup();
        await host.LineAsync("line about the reload", line => line.Contains("the configuration was read again", StringComparison.Ordinal));

        Assert.Equal((1, 1), (locks, LocksOn(journal, host.Pid)));
    }

    [Fact(DisplayName = "Reading the configuration of a second embedded host keeps the first one's lock on the journal that they share")]
    public async Task Second_embedded_host_keeps_the_lock()
    {
        await using var first = await TestTimes.StartHostAsync();
        var directory = Path.GetDirectoryName(first.SocketPath)!;
        var journal = Path.Combine(directory, "journal.db");
        var locks = LocksOn(journal, Environment.ProcessId);

        using var place = new HostDirectory(new() { DataDirectory = Path.Combine(directory, "second") });
        var second = HostText.Read(new() { Port = 4711, Hocon = $"checkpoint.journal.file = \"{journal}\"" }, place);

        Assert.Equal(journal, second.Options.Journal.File);
        Assert.Equal((1, 1), (locks, LocksOn(journal, Environment.ProcessId)));
    }

    /// <summary>The kernel lists a lock with the descriptor that took it. Nothing here opens the file.</summary>
    private static int LocksOn(string path, int pid) => Directory.GetFiles($"/proc/{pid}/fd")
        .Where(descriptor => new FileInfo(descriptor).LinkTarget == path)
        .SelectMany(descriptor => File.ReadAllLines($"/proc/{pid}/fdinfo/{Path.GetFileName(descriptor)}"))
        .Count(line => line.StartsWith("lock:", StringComparison.Ordinal) && line.Contains("POSIX", StringComparison.Ordinal));
}
