using Akka.Event;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Store;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// D9: an operator who puts back a copy of a store wants something that the cluster no longer has, and the host would erase just that.
/// So a starting host exports such a store before it changes anything.
/// </summary>
/// <param name="newest">The journal's newest view at the start.</param>
internal sealed class StoreCopies(string directory, string node, HostId self, View? newest, ILoggingAdapter log, TimeProvider clock)
{
    private readonly StoreOrigin _origin = new(directory);

    /// <summary>The last run of this node that a view has had, if the journal still knows it.</summary>
    private readonly HostId? _lastRun = newest?.RequiredStores.Where(store => store.Node == node).MaxBy(store => store.LastView)?.Host;

    /// <param name="whyOlder">Set if the store is known to be an older copy, or another node's.</param>
    /// <exception cref="IOException">The export cannot be written. The store is unchanged.</exception>
    public void ExportIfCopy(StoreContents contents, string? whyOlder)
    {
        if ((whyOlder ?? WhyCopy(contents.Metadata)) is not { } why || StoreDump.Exported(contents) is not { Count: > 0 } checkpoints)
            return;
        try
        {
            var dumps = checkpoints.Select(checkpoint => new SnapshotDump(checkpoint.State, checkpoint.Table.Snapshot()));
            log.Warning(
                "The store in {0} may be a copy that was put back: {1}. The host erases what the cluster has deleted or changed since, so "
                    + "it has first exported the store to {2}. Use 'checkpoint import' to bring back what you need, and delete that file.",
                directory,
                why,
                KeptExport.Write(directory, clock.GetUtcNow(), dumps));
        }
        catch (IOException e)
        {
            throw new IOException($"it may be a copy that was put back, so it must be exported first, and that has failed: {e.Message}", e);
        }
    }

    /// <summary>Call it when the store is opened, and again at a clean stop.</summary>
    public void RecordOrigin()
    {
        try
        {
            _origin.Record(_lastRun is null ? [self] : [self, _lastRun]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.Warning("This run cannot be recorded in {0}: {1}", directory, e.Message);
        }
    }

    private string? WhyCopy(StoreMetadata store)
    {
        if (_origin.IsCopy)
            return "its files were copied";

        // A run that ended before its first commit has left no trace in the rows.
        if (_lastRun is null || _origin.HasSeen(_lastRun))
            return null;
        var wasReplaced = StoreRules.Required(store, newest)?.Host != _lastRun;
        return wasReplaced || StoreRules.LacksLastRun(store, newest) ? "it has nothing of this host's last run" : null;
    }
}
