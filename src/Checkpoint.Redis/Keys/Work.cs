using System.Runtime.CompilerServices;

namespace Checkpoint.Redis;

/// <summary>The last command of a run has to wait for something, while other connections go on. The run is discarded.</summary>
internal abstract class WaitException : RetryException;

/// <summary>It needs room for its reply.</summary>
internal sealed class NoRoomException(long bytes) : WaitException
{
    public long Bytes => bytes;
}

/// <summary>What one run of a <see cref="Redis.Work"/> uses and finds.</summary>
internal sealed class WorkRun(Work work)
{
    /// <summary>A script can meet the same refusal without end.</summary>
    private const int RefusalsMax = 100;

    private List<(string Command, Reply.Error Error)>? _refusals;

    public Work Work => work;

    /// <summary>Those of its commands. They may be nested in the reply, or a script may have swallowed them.</summary>
    public IReadOnlyList<(string Command, Reply.Error Error)> Refusals => (IReadOnlyList<(string, Reply.Error)>?)_refusals ?? [];

    /// <summary>Null before its first script.</summary>
    public ScriptUsage? Scripts { get; set; }

    /// <summary>Each run of one work draws the same numbers, so it asks for the keys and pages that were looked up for it.</summary>
    public Random Random => field ??= new(RuntimeHelpers.GetHashCode(work));

    /// <summary>The size of the values that it needs a lookup for, as far as that is known.</summary>
    public long UnfetchedBytes { get; set; }

    /// <summary>The ids after which its XREAD has read.</summary>
    public StreamId[] StreamPositions { get; set; } = [];

    public int Hits { get; private set; }

    public int Misses { get; private set; }

    /// <summary>Messages that cannot be part of the commit, because their channels belong to another database.</summary>
    public List<ChannelMessage> LaterMessages => field ??= [];

    /// <returns>The error.</returns>
    public Reply OnError(string command, Reply.Error error)
    {
        if (error.Kind == ErrorKind.Ordinary || Refusals.Count == RefusalsMax)
            return error;
        _refusals ??= [];
        _refusals.Add((command, error));
        return error;
    }

    public void CountLookup(bool isFound)
    {
        if (isFound)
            Hits++;
        else
            Misses++;
    }
}

/// <summary>One command, script or EXEC, which takes effect atomically.</summary>
/// <param name="run">It may be called several times, and only the last call counts.</param>
/// <param name="beganAt">A timestamp of the host's clock.</param>
/// <param name="finished">Told when it has its final reply.</param>
internal sealed class Work(Func<Keyspace, Reply> run, CommandSource source, long beganAt, Action<Work>? finished)
{
    /// <summary>Making a dictionary for each read would cost more than its lookup.</summary>
    [ThreadStatic]
    private static Dictionary<SectionId, Key>? _keysOfReads;

    private long _reservedBytes;
    private long _replyBytes;

    public CommandSource Source => source;

    /// <summary>When it arrived, or when its last wait for a key ended.</summary>
    public long BeganAt { get; private set; } = beganAt;

    /// <summary>Null unless it is a blocking command on its own. Its connection then has no other command in the queue.</summary>
    public Blocking? Blocking { get; init; }

    /// <summary>The run after which a blocking command began to wait.</summary>
    public WorkRun? FirstLook { get; private set; }

    public bool HasWaited => FirstLook is not null;

    public byte[][] Arguments { get; init; } = [];

    public bool HasScript { get; init; }

    public bool IsRead { get; init; }

    /// <summary>False for a read whose connection has no other command under way. It neither waits for writes nor holds them up.</summary>
    public bool IsQueued { get; init; } = true;

    /// <summary>It takes effect only after all commits that began before it have ended.</summary>
    public bool AwaitsCommits { get; init; }

    /// <summary>It has its final reply, and has had no effect.</summary>
    public bool IsRefused { get; private set; }

    public bool NeedsPool { get; set; }

    /// <summary>How many of its commits have failed on a condition.</summary>
    public int Conflicts { get; set; }

    /// <summary>One of its commits has asked for priority, and so all later ones do.</summary>
    public bool HasAskedPriority { get; set; }

    /// <summary>When its last commit was sent, as a timestamp of the host's clock.</summary>
    public long? CommitSentAt { get; set; }

    /// <summary>Why the host has last refused it for now. That becomes its reply if its time runs out.</summary>
    public Reply.Error? LastRefusal { get; set; }

    /// <summary>Gets its reply. Null if it was answered at once.</summary>
    public TaskCompletionSource<Reply>? Completion { get; set; }

    /// <summary>Of the last run, or why that has not taken effect.</summary>
    public Reply? Reply { get; private set; }

    /// <summary>Null unless it has taken effect, or may still.</summary>
    public WorkRun? LastRun { get; private set; }

    /// <summary>Of its listings and its runs on the thread pool together. A run on the event loop is too short to count.</summary>
    public TimeSpan RunTime { get; set; }

    /// <summary>The wall clock of its first run.</summary>
    public long? FirstRunAt { get; private set; }

    /// <summary>They are made once, and serve all its runs.</summary>
    public Dictionary<ListingRequest, Listing> Listings => field ??= [];

    /// <exception cref="WaitException">It has to wait before the next run.</exception>
    public void Run(Keyspace keys)
    {
        // Nobody would get the element that it takes.
        if (Blocking is not null && source.IsClosed)
            source.Abandon();
        if (IsQueued)
            source.Check(BeganAt);
        if (source.Refusal is { } refusal)
            Refuse(Blocking is not null && source.IsAbandoned ? Reply.None : refusal);
        if (IsRefused)
            return;

        FirstRunAt ??= keys.Now;
        LastRun = new(this);
        keys.Current = LastRun;
        Reply = keys.IsOnLoop ? run(keys) : RunTimed(keys);
        _replyBytes = Reply.Size();
        keys.Charge(LastRun.Scripts?.ReplyBytes ?? 0);

        // Values that are still to be fetched count too, so that many connections do not fetch large ones at once.
        var bytes = BufferShare.RoomFor(_replyBytes + LastRun.UnfetchedBytes);
        keys.CheckReply(bytes);
        if (bytes <= _reservedBytes)
            return;
        var hasRoom = source.Buffers.TryReserve(_reservedBytes, bytes);
        _reservedBytes = hasRoom ? bytes : throw new NoRoomException(bytes);
    }

    /// <summary>Runs a read once on the calling thread, which may be the event loop.</summary>
    /// <param name="now">Nanoseconds since 1970 UTC.</param>
    /// <returns>Its final reply, or null if it has to wait for something.</returns>
    public Reply? TryRead(IKeyReader reader, long now)
    {
        if (NeedsPool)
            return null;
        _keysOfReads ??= [];
        _keysOfReads.Clear();
        var keys = new Keyspace(reader, fetched: null, now, _keysOfReads) { IsOnLoop = true };
        try
        {
            Run(keys);
        }
        catch (Exception) // The next run meets the same, and deals with it.
        {
            return null;
        }

        // A lookup has checked the lease, unless the command has read no key.
        return keys.Count == 0 || keys.NeedsLookup || keys.NeedsCommit ? null : Finish();
    }

    /// <summary>Waits until it has this much room. If the timeout is over or the connection is closed first, it is refused.</summary>
    /// <returns>Whether it has the room.</returns>
    public async Task<bool> ReserveAsync(long bytes, TimeSpan timeout)
    {
        if (bytes <= _reservedBytes)
            return true;
        using var late = new CancellationTokenSource(timeout, source.Clock);
        var hasRoom = await source.Buffers.ReserveAsync(_reservedBytes, bytes, late.Token);
        if (hasRoom)
            _reservedBytes = bytes;
        else
            Refuse(Reply.Error.TryAgain("this user's other connections hold the host's buffers"));
        return hasRoom;
    }

    /// <summary>A blocking command has found nothing. It holds no room for a reply while it waits.</summary>
    public void BeginWait()
    {
        FirstLook ??= LastRun;
        source.Buffers.AddReserved(-_reservedBytes);
        _reservedBytes = 0;
    }

    /// <summary>From now on it counts as a command that has just arrived.</summary>
    public void EndWait(long now)
    {
        BeganAt = now;
        Conflicts = 0;
        HasAskedPriority = false;
        CommitSentAt = null;
        LastRefusal = null;
    }

    /// <summary>It is not run again, and has no effect.</summary>
    public void Refuse(Reply error)
    {
        Fail(error);
        IsRefused = true;
    }

    /// <summary>Its batch has failed. A refused command had no part in that, and keeps its reply.</summary>
    public void Fail(Reply error)
    {
        if (IsRefused)
            return;
        Reply = error;
        _replyBytes = error.Size();
        LastRun = null;
        source.OnError(error);
    }

    /// <summary>Keeps just the room for the reply, which the connection gives back when it sends it.</summary>
    public Reply Finish()
    {
        source.Buffers.AddReserved(BufferShare.RoomFor(_replyBytes) - _reservedBytes);
        finished?.Invoke(this);
        return Reply!;
    }

    private Reply RunTimed(Keyspace keys)
    {
        var began = source.Clock.GetTimestamp();
        try
        {
            return run(keys);
        }
        finally
        {
            RunTime += source.Clock.GetElapsedTime(began);
        }
    }
}
