using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Testing;

/// <summary>Who asks the host something, and is told what comes of it.</summary>
internal interface IAsker
{
    void Answered(ReplicaAgentProtocol.IReply reply);

    void Updated(ReplicaAgentProtocol.Update update);

    void Gone(ReplicaAgentProtocol.Gone gone);
}

/// <summary>The machine of a host that is alone in its view, with the journal in a field. What is asked of it is done when the outermost call of it ends.</summary>
internal sealed class FakeHost
{
    public static readonly HostId Self = new("in-memory:1", 1);

    /// <summary>Of the start of a host that finds nobody, which takes none of the test's time.</summary>
    private const long StartStep = 10 * AisTime.NanosecondsPerMillisecond;

    private const int StartStepsMax = 10_000;

    /// <summary>Nobody else is to be served between two slices, and nothing is too much for a test.</summary>
    private static readonly MachineOptions Options = new()
    {
        TickInterval = StartStep,
        Heartbeat = 100 * AisTime.NanosecondsPerMillisecond,
        Detection = 1500 * AisTime.NanosecondsPerMillisecond,
        Lease = 500 * AisTime.NanosecondsPerMillisecond,
        BytesMax = 2L * 1024 * 1024 * 1024,
        IncarnationsMax = 100_000,
        JournalPatience = 5 * AisTime.NanosecondsPerSecond,
        ExpiryInterval = 0,
        StepWorkMax = long.MaxValue / 4,
        SliceWork = int.MaxValue,
    };

    private readonly TimeProvider _clock;
    private readonly HostMachine _machine = new(Self, Options, seed: 1);
    private readonly Queue<MachineInput> _inputs = new();
    private View? _row;
    private long _ahead;
    private bool _isStepping;

    public FakeHost(TimeProvider clock)
    {
        _clock = clock;
        Step(new MachineInput.Membership([Self], []));
        for (var steps = 0; !Status().Serving; steps++, _ahead += StartStep)
        {
            if (steps == StartStepsMax)
                throw new InvalidOperationException("the machine of a host that is alone does not begin to serve");
            Step(MachineInput.Tick.Instance);
        }
    }

    /// <value>Nanoseconds of the host's monotonic clock.</value>
    public long Now => AisTime.FromTimeSpan(_clock.GetElapsedTime(0)) + _ahead;

    /// <value>Nanoseconds since 1970 UTC.</value>
    public long Wall => AisTime.Now(_clock);

    public RaisedLimits RaisedLimits => _machine.Replicas.RaisedLimits;

    public ReplicaAgentProtocol.AgentStatus Status() => _machine.Status();

    public void Ask(ReplicaAgentProtocol.AgentCommand command, IAsker asker) => Step(new MachineInput.Local(command, asker));

    /// <summary>There is no map here, so the answer is never old.</summary>
    public SessionProtocol.Answer ReadStale(SessionProtocol.ReadStale read)
    {
        var source = _machine.FindStaleSource(read.Name);
        if (source.Status != AisStatus.Ok)
            return new(0, source.Status, source.Reason);
        var table = _machine.Replicas.Peek(source.Incarnation)!.Table!;
        if (table.Outline(read.Section) is not { } section)
            return new(0, AisStatus.NotExist, $"section {read.Section} does not exist", ErroneousIndex: 0);
        var head = new SectionHead(section.Sequence, section.ExpirationTime, section.LastUpdate);
        return new(0, AisStatus.Ok, Body: new SessionProtocol.StaleSection(source.Incarnation, head, table.BytesOf(read.Section)));
    }

    /// <summary>Time has passed: what is due expires.</summary>
    public void Look() => Step(MachineInput.Tick.Instance);

    private void Step(MachineInput input)
    {
        _inputs.Enqueue(input);
        if (_isStepping)
            return;
        _isStepping = true;
        try
        {
            while (_inputs.TryDequeue(out var next))
            {
                List<MachineOutput> outputs = [];
                _machine.Step(next, Now, Wall, outputs);
                foreach (var output in outputs)
                    CarryOut(output);
            }
        }
        finally
        {
            _isStepping = false;
        }
    }

    /// <summary>A section map, a log and other hosts there are none.</summary>
    private Handled CarryOut(MachineOutput output) => output switch
    {
        MachineOutput.Reply reply => DoReply(reply),
        MachineOutput.Push { Message: ReplicaAgentProtocol.Update update } push => PushUpdate(update, push),
        MachineOutput.Push { Message: ReplicaAgentProtocol.Gone gone } push => PushGone(gone, push),
        MachineOutput.Continue => DoContinue(),
        MachineOutput.ReadViews => DoReadViews(),
        MachineOutput.AppendView append => DoAppendView(append),
        MachineOutput.Push or MachineOutput.Publish or MachineOutput.Adopted or MachineOutput.Log => Handled.Yes,
        MachineOutput.Send or MachineOutput.Probe or MachineOutput.Map or MachineOutput.AppendRedo => Handled.Yes,
    };

    private Handled DoReply(MachineOutput.Reply reply)
    {
        ((IAsker)reply.Caller).Answered(reply.Message);
        return Handled.Yes;
    }

    private Handled PushUpdate(ReplicaAgentProtocol.Update update, MachineOutput.Push push)
    {
        ((IAsker)push.Caller).Updated(update);
        return Handled.Yes;
    }

    private Handled PushGone(ReplicaAgentProtocol.Gone gone, MachineOutput.Push push)
    {
        ((IAsker)push.Caller).Gone(gone);
        return Handled.Yes;
    }

    private Handled DoContinue()
    {
        _inputs.Enqueue(MachineInput.Continue.Instance);
        return Handled.Yes;
    }

    private Handled DoReadViews()
    {
        _inputs.Enqueue(new MachineInput.ViewRow(_row));
        return Handled.Yes;
    }

    private Handled DoAppendView(MachineOutput.AppendView append)
    {
        _row = append.Row;
        _inputs.Enqueue(new MachineInput.ViewAppended(_row.Number, true, _row));
        return Handled.Yes;
    }
}
