using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// The machine of this host for more than one thread: the agent's steps, one at a time, and in between the reads of threads that
/// serve clients. These see the machine as the agent's own next command would, so they need no rules of their own about views, marks and the
/// lease; and no acknowledgement leaves this host before a read here sees what it acknowledges, since outputs are carried out after the
/// step.
/// </summary>
/// <param name="clock">Its timestamps are nanoseconds.</param>
public sealed class MachineGate(HostMachine machine, TimeProvider clock)
{
    /// <summary>A reader that a long step holds up longer than this asks the agent instead; a reader itself copies a frame's bytes at the most.</summary>
    private const int ReadPatienceMilliseconds = 1;

    /// <summary>A host whose agent is in one step for longer than this does not count as serving.</summary>
    private const int ServingPatienceMilliseconds = 100;

    private readonly Lock _gate = new();
    private bool _isWhole = true;
    private long _steppedAt = clock.GetTimestamp();
    private volatile bool _isClosed;
    private volatile View? _started;
    private long _leaseUntil = long.MinValue;

    public TakeoverLog Takeovers => machine.Takeovers;

    /// <summary>The cluster's host protocol, as of a recent step; 0 before the first view.</summary>
    public int Protocol => machine.Protocol;

    /// <summary>
    /// Time since the agent's last step; zero once it has stopped. A working agent steps at least once per heartbeat, even while it waits or is overloaded.
    /// Takes no lock, since a hung agent may hold it.
    /// </summary>
    public TimeSpan Silence => _isClosed ? TimeSpan.Zero : clock.GetElapsedTime(Volatile.Read(ref _steppedAt));

    /// <summary>As of the last step. Takes no lock.</summary>
    public bool HasLease => Now < Volatile.Read(ref _leaseUntil);

    /// <summary>As of a recent step. Takes no lock.</summary>
    public bool IsOnProbation => machine.IsOnProbation;

    /// <summary>Null unless the view has started and this host has its lease. Takes no lock.</summary>
    public View? ServingView => HasLease ? _started : null;

    /// <summary>Null during a view change. Takes no lock.</summary>
    public View? StartedView => _started;

    /// <summary>During a view change, the view before it. Takes no lock.</summary>
    public View? LastStartedView { get; private set; }

    /// <summary>The memory of this host's content, as of a recent step.</summary>
    public long ContentBytes => machine.Replicas.ContentBytes;

    /// <summary>Takes no lock.</summary>
    internal RaisedLimits RaisedLimits => machine.Replicas.RaisedLimits;

    /// <summary>For the agent between its steps, and for those who judge: nothing guards it.</summary>
    internal HostMachine Machine => machine;

    /// <summary>Reads that were done beside the agent's steps.</summary>
    internal long Served { get; private set; }

    /// <summary>See <see cref="HostMachine.NextTickAt"/>; of the last step.</summary>
    internal long NextTickAt => machine.NextTickAt;

    /// <summary>Monotonic nanoseconds.</summary>
    internal long Now => clock.GetTimestamp();

    internal void Step(MachineInput input, List<MachineOutput> outputs)
    {
        lock (_gate)
        {
            _isWhole = false; // Stays so if the machine throws: what is half changed is not read.
            var now = clock.GetTimestamp();
            Volatile.Write(ref _steppedAt, now);
            machine.Step(input, now, AisTime.Now(clock), outputs);
            _started = machine.StartedView;
            LastStartedView = _started ?? LastStartedView;
            Volatile.Write(ref _leaseUntil, machine.LeaseUntil);
            _isWhole = true;
        }
    }

    /// <summary>The agent has stopped: nobody keeps the machine up to date any more.</summary>
    internal void Close()
    {
        lock (_gate)
        {
            (_isWhole, _isClosed) = (false, true);
            machine.Close();
        }
    }

    /// <summary>Whether this host serves at this moment; not while a step holds up writes. Unlike a question to the agent, it does not end the agent's rest.</summary>
    public bool IsServing()
    {
        if (!_gate.TryEnter(ServingPatienceMilliseconds))
            return false;
        try
        {
            return _isWhole && machine.Serves.IsServing && machine.HasLeaseAt(clock.GetTimestamp());
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <summary>Reads what this host may answer by itself at this moment, without waiting for anything but the gate. Makes no object.</summary>
    /// <param name="to">Gets the answer to each element, as its u32 length and its bytes.</param>
    /// <param name="bytesMax">Longer answers are the agent's.</param>
    /// <returns>False for everything that is not plain success; then the agent is to be asked, and what was written is of no use.</returns>
    public bool TryRead(IncarnationId incarnation, ReadOnlySpan<ReadRequest.Element> elements, WireWriter to, int bytesMax)
    {
        if (!_gate.TryEnter(ReadPatienceMilliseconds))
            return false;
        try
        {
            Served++;
            return _isWhole && machine.TryRead(incarnation, elements, to, bytesMax) && machine.HasLeaseAt(clock.GetTimestamp());
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <inheritdoc cref="HostMachine.FindStaleSource"/>
    internal StaleSource FindStaleSource(CheckpointName name)
    {
        if (!_gate.TryEnter(ReadPatienceMilliseconds))
            return new(AisStatus.TryAgain, "this host is busy");
        try
        {
            return _isWhole ? machine.FindStaleSource(name) : new(AisStatus.TryAgain, "this host is stopping");
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <inheritdoc cref="HostMachine.PrimaryClockOffset"/>
    /// <returns>Null while the agent is in a long step.</returns>
    public long? PrimaryClockOffset(CheckpointName name)
    {
        if (!machine.HasClockCorrections)
            return 0;
        if (!_gate.TryEnter(ServingPatienceMilliseconds))
            return null;
        try
        {
            return _isWhole ? machine.PrimaryClockOffset(name) : null;
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <param name="usage">Null if this host has no content of that name.</param>
    /// <returns>False while the agent is in a long step.</returns>
    public bool TryGetUsage(CheckpointName name, out ContentUsage? usage)
    {
        usage = null;
        if (!_gate.TryEnter(ServingPatienceMilliseconds))
            return false;
        try
        {
            if (_isWhole)
                usage = machine.UsageOf(name);
            return _isWhole;
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <inheritdoc cref="Queries.TryPeek"/>
    public FoundSection? TryPeek(IncarnationId incarnation, SectionId id, long offset, int bytes)
    {
        if (!_gate.TryEnter(ReadPatienceMilliseconds))
            return null;
        try
        {
            return _isWhole ? machine.TryPeek(incarnation, id, offset, bytes) : null;
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <inheritdoc cref="Queries.TryIsBookkeeping"/>
    public bool? TryIsBookkeeping(IncarnationId incarnation, SectionId id, long first, long last)
    {
        if (!_gate.TryEnter(ReadPatienceMilliseconds))
            return null;
        try
        {
            return _isWhole ? machine.TryIsBookkeeping(incarnation, id, first, last) : false;
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <inheritdoc cref="Queries.LastDeletionOf"/>
    /// <returns>Null while the agent is in a step.</returns>
    public (long Deleted, long Applied)? TryLastDeletionOf(IncarnationId incarnation, SectionId id)
    {
        if (!_gate.TryEnter(ReadPatienceMilliseconds))
            return null;
        try
        {
            return _isWhole ? machine.LastDeletionOf(incarnation, id) : (long.MaxValue, 0);
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <summary>As <see cref="HostMachine.CopiesOf"/>. It waits for the agent's step, so the event loop must not call it.</summary>
    public int CopiesOf(IEnumerable<CheckpointName> names)
    {
        lock (_gate)
            return _isWhole ? machine.CopiesOf(names) : 0;
    }

    /// <inheritdoc cref="Queries.TrySnapshot"/>
    public ISectionSnapshot? TrySnapshot(IncarnationId incarnation, IReadOnlyCollection<SectionId>? ids)
    {
        if (!_gate.TryEnter(ServingPatienceMilliseconds))
            return null;
        try
        {
            return _isWhole ? machine.TrySnapshot(incarnation, ids) : null;
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <inheritdoc cref="Queries.TryLookup"/>
    /// <returns>Null if the agent has to be asked.</returns>
    public FoundSection? TryLookup(IncarnationId incarnation, SectionId id, long bytes, out long state)
    {
        state = 0;
        if (!_gate.TryEnter(ReadPatienceMilliseconds))
            return null;
        try
        {
            return _isWhole && machine.TryLookup(incarnation, id, bytes, out state) is { } found && machine.HasLeaseAt(Now) ? found : null;
        }
        finally
        {
            _gate.Exit();
        }
    }
}
