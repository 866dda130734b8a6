using Akka.Actor;
using Checkpoint.Actors;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Journal;

/// <summary>
/// Checks that a SQL journal takes writes, by writing this host's startup row again. An idle host should leave its disk alone, so that
/// happens only after a failure, while SQLite's disk is nearly full, and now and then for a server, whose disk cannot be seen.
/// </summary>
internal sealed class SqlHealth(ActorSystem system, JournalOptions journal, NodeServices node, TimeProvider clock)
{
    private const long FreeBytesMin = 1 << 20;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ServerInterval = TimeSpan.FromSeconds(30);

    private readonly (ulong, ulong)? _file = journal.IsSqlite ? FileKind.IdentityOf(journal.File) : null;
    private long _writtenAt = clock.GetTimestamp();

    private bool IsDue => node.Counters.JournalFailure is not null || (journal.IsSqlite
        ? new DriveInfo(Path.GetDirectoryName(journal.File)!).AvailableFreeSpace < FreeBytesMin
        : clock.GetElapsedTime(_writtenAt) >= ServerInterval);

    /// <summary>SQLite goes on writing to a file that has no name any more.</summary>
    private Alarm Removed => new(
        Alarm.JournalDegraded,
        $"the journal {journal.File} was removed or replaced, so no host that starts will find what the running ones write to it",
        "stop no host. If the file was moved, move it back. Otherwise save the content with 'checkpoint export' first, "
        + "and then start a new cluster and import it",
        []);

    /// <returns>Null if nothing is wrong.</returns>
    public async Task<Alarm?> CheckAsync()
    {
        if (journal.IsSqlite && !FileKind.IsStill(journal.File, _file))
            return Removed;
        if (!IsDue)
            return null;
        _writtenAt = clock.GetTimestamp();
        var failure = node.Counters.JournalFailure = await JournalWarmUp.TryAsync(
            system, HostConfiguration.JournalPlugins[0], node.Self.Address, WriteTimeout, clock, CancellationToken.None);
        return failure is null ? null : new(
            Alarm.JournalUnwritable,
            $"the journal cannot be written, so opens, unlinks and failovers fail: {failure}",
            $"{(journal.IsSqlite ? $"check the disk of {journal.File}, and make room there" : "check the database server and its disk")}. "
            + "Stop no host meanwhile",
            []);
    }
}
