namespace Checkpoint.Redis;

/// <summary>One attempt at some commands, which run together and share a commit. One thread at a time.</summary>
internal sealed class Batch(List<Work> works)
{
    /// <summary>A batch ends at this many commands or keys, so that hosts apply it in one step.</summary>
    public const int CountMax = 100;

    private const int BytesMax = 64 * 1024;

    /// <summary>Its first command should not wait long for the scripts behind it.</summary>
    private static readonly TimeSpan TimeMax = TimeSpan.FromMilliseconds(5);

    /// <summary>A host that is busy gives a snapshot after a few lookups, and one without a complete replica never does.</summary>
    private const int SnapshotAttemptsMax = 100;

    /// <summary>After this many lookups, a snapshot of some keys has been tried too, so the run keeps needing other keys.</summary>
    private const int LookupsBeforeSnapshotOfAll = 6;

    private Fetched? _fetched;
    private long _fetchedAt;
    private int _lookups;
    private bool _readsSnapshot;
    private bool _hasReplica;

    /// <summary>A run leaves out those at the end that do not fit. They stay in the queue.</summary>
    public List<Work> Works => works;

    public bool IsQueued => works[0].IsQueued;

    /// <summary>Null until the checkpoint is open. The lookups and the commit must go to the same incarnation.</summary>
    public IKeyReader? Reader { get; set; }

    public CollectionLimits Limits { get; set; } = new(RedisKeys.ValueMaxBytes, []);

    /// <summary>What its last run has taken, if that was on the thread pool.</summary>
    public TimeSpan RunTime { get; private set; }

    /// <summary>More commands were waiting than it could take.</summary>
    public bool IsFull { get; set; }

    /// <summary>Its client has given up, and its only command has been answered. The response to its request is ignored.</summary>
    public bool IsDropped { get; set; }

    /// <summary>Its only command may need any key, so it runs on a snapshot of all, and its lookups wait for the writes of all.</summary>
    public bool ReadsAll { get; private set; }

    /// <summary>Of the last run.</summary>
    public Keyspace Keys { get; private set; } = null!;

    /// <summary>What the last run lacks; null if its results count.</summary>
    public List<ReadElement>? Lookup { get; private set; }

    /// <summary>Null if the last run needs no commit.</summary>
    public ContentOp.Transaction? Transaction { get; private set; }

    /// <summary>What has ended the last run. Unless the run needs the pool, the batch then has only the command that caused it.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Exceptions of the last run that no command may throw.</summary>
    public List<Exception>? Bugs { get; private set; }

    /// <summary>Leaves out the first such command and all behind it. So no connection has a gap among its commands.</summary>
    public void EndBefore(Predicate<Work> isLeftOut)
    {
        var first = works.FindIndex(isLeftOut);
        if (first >= 0)
            works.RemoveRange(first, works.Count - first);
    }

    /// <param name="now">Nanoseconds since 1970 UTC.</param>
    public void Run(long now, bool isOnLoop)
    {
        Bugs = null;
        RunOnce(now, isOnLoop);
        while (Failure is not (null or NeedsPoolException) && works.Count > 1)
        {
            // The last one may have caused it. If so, it fails alone in a later batch, where it has the limits to itself.
            works.RemoveAt(works.Count - 1);
            RunOnce(now, isOnLoop);
        }
    }

    /// <param name="askedAt">Nanoseconds since 1970 UTC, taken before the lookup.</param>
    public void OnFetched(Fetched fetched, long askedAt)
    {
        _fetched = fetched;
        _fetchedAt = askedAt;
        _lookups++;
    }

    private void RunOnce(long now, bool isOnLoop)
    {
        var needsSnapshot = ReadsAll || _readsSnapshot;
        using var snapshot = needsSnapshot ? Reader!.TrySnapshot(ReadsAll ? null : _fetched!.Ids) : null;
        var fetched = ReadsAll || (_readsSnapshot && snapshot is null) ? null : _fetched;
        Keys = new(Reader!, fetched, fetched is null ? now : _fetchedAt) { IsOnLoop = isOnLoop, Snapshot = snapshot };
        Lookup = null;
        Transaction = null;
        Failure = null;
        try
        {
            RunWorks();

            // A session that has priority gives it back with its retry, even an empty one.
            if (Keys.NeedsLookup)
                PrepareLookup();
            else if (Keys.NeedsCommit || works[0].HasAskedPriority)
                Transaction = Keys.ToTransaction(Limits);
        }
        catch (MissingPageException)
        {
            PrepareLookup();
        }
        catch (NeedsSnapshotException unmet)
        {
            // A filter cannot decide this, because it runs before the commands behind this one are left out.
            if (works.Count == 1)
                PrepareSnapshotOfAll();
            else
                Failure = unmet;
        }
        catch (WireFormatException damage)
        {
            Failure = LimitException.Damaged(damage);
        }
        catch (Exception failure)
        {
            Failure = failure;
            if (failure is not (NeedsPoolException or WaitException or LimitException or ReplyException))
                (Bugs ??= []).Add(failure);
        }
    }

    private void PrepareSnapshotOfAll()
    {
        if (_lookups >= SnapshotAttemptsMax)
        {
            Failure = new ReplyException(Reply.Error.TryAgain("this host is catching up, or has quarantined the database"));
            return;
        }

        ReadsAll = true;
        works[0].NeedsPool = true;
        Lookup = [];
    }

    private void PrepareLookup()
    {
        _hasReplica |= Keys.HasReadReplica;
        if (_hasReplica && _lookups >= LookupsBeforeSnapshotOfAll)
        {
            // A script can take the name of a key from a value that others keep changing, and then no lookup has all that it needs.
            works.RemoveRange(1, works.Count - 1);
            PrepareSnapshotOfAll();
            return;
        }

        _readsSnapshot |= (_hasReplica && Keys.NeedsSnapshot(_lookups)) || Keys.Count > ContentOpCodec.ElementsMax;
        works[0].NeedsPool |= _readsSnapshot;
        Lookup = _readsSnapshot ? Keys.ToLookupForSnapshot() : Keys.ToLookup(_lookups);
    }

    /// <summary>Runs commands until the batch is full, and shortens it to those.</summary>
    private void RunWorks()
    {
        var count = 0;
        RunTime = TimeSpan.Zero;
        try
        {
            while (count < works.Count && Keys is { Count: < CountMax, Bytes: < BytesMax, DeletesAll: false } && RunTime < TimeMax)
            {
                var work = works[count++];
                var before = work.RunTime;
                work.Run(Keys);
                RunTime += work.RunTime - before;
            }

            IsFull |= count < works.Count || Keys.Bytes >= BytesMax;
        }
        catch (NeedsPoolException)
        {
            // The commands behind it go to the pool too. Otherwise each of a pipeline of such commands would get a commit of its own.
            works[count - 1].NeedsPool = true;
            count = works.Count;
            throw;
        }
        catch (Exception ended) when (ended is not (WaitException or NeedsSnapshotException) && Keys.NeedsLookup)
        {
            // It has run on wrong values, or lacks some. The run after the lookup decides.
        }
        finally
        {
            works.RemoveRange(count, works.Count - count);
        }
    }
}
