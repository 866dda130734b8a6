using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Work that is too much for one step. It is cut into slices, and inputs of all kinds are taken between them.</summary>
internal abstract class MachineJob
{
    /// <summary>Nobody wants its outcome any more.</summary>
    public bool IsCancelled { get; private set; }

    /// <summary>Nothing may be ordered for its replica while it runs: it looks at the content that the order has made so far.</summary>
    public virtual bool HoldsOrder => false;

    /// <summary>The content of its replica changes under the eyes of whoever reads it.</summary>
    public virtual bool IsPublishing => false;

    /// <summary>Another job of the replica may take its place; whoever ends that one goes on with what this one was to do.</summary>
    public virtual bool Yields => false;

    /// <summary>It may be slowed down while small updates of other checkpoints go on. Lists and a newcomer's tables may not.</summary>
    public virtual bool GivesWay => false;

    public void Cancel()
    {
        if (IsCancelled)
            return;
        IsCancelled = true;
        OnCancelled();
    }

    /// <summary>One slice.</summary>
    /// <returns>True when it is done.</returns>
    public abstract bool Step();

    protected virtual void OnCancelled()
    {
    }
}

/// <summary>
/// The jobs of one machine, which take turns: a slice each. After a slice the machine asks for its next with an input of its own
/// (<see cref="MachineOutput.Continue"/>), which goes behind what waits by then, so that no heartbeat waits for more than one slice.
/// </summary>
internal sealed class MachineJobs(MachineContext context)
{
    /// <summary>Jobs give way for so long after a small update has passed them. A collection of the heap may lie between two of a row.</summary>
    internal const long GiveWayFor = 100 * AisTime.NanosecondsPerMillisecond;

    private readonly Queue<MachineJob> _jobs = new();
    private long _givesWayUntil = long.MinValue;
    private long _addedWork;
    private int _asked;
    private bool _isInSlice;

    /// <summary>An update was applied in one step.</summary>
    public void OnSmallUpdate()
    {
        if (_jobs.Count > 0 && !_isInSlice)
            _givesWayUntil = context.Now + GiveWayFor;
    }

    /// <summary>
    /// An update has joined a backlog. Hundreds may arrive between two slices, so each slice's worth of them asks for a further slice.
    /// Otherwise the backlog would grow for as long as they keep coming.
    /// </summary>
    public void KeepPace(long work)
    {
        _addedWork += Math.Min(work, context.Options.SliceWork);
        if (_addedWork < context.Options.SliceWork)
            return;
        _addedWork -= context.Options.SliceWork;
        _asked++;
        context.Out(MachineOutput.Continue.AtOnce);
    }

    public void Begin(MachineJob job)
    {
        _jobs.Enqueue(job);
        Ask();
    }

    public void Continue()
    {
        _asked--;
        while (_jobs.TryDequeue(out var job))
        {
            if (job.IsCancelled)
                continue;
            _isInSlice = true;
            if (!job.Step())
                _jobs.Enqueue(job);
            _isInSlice = false;
            break;
        }

        Ask();
    }

    private void Ask()
    {
        if (_asked > 0 || _jobs.Count == 0)
            return;
        _asked++;
        var givesWay = context.Now < _givesWayUntil && _jobs.All(job => job.GivesWay);
        context.Out(givesWay ? MachineOutput.Continue.GivingWay : MachineOutput.Continue.AtOnce);
    }
}
