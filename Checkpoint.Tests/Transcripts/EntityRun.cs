using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Transcripts;

/// <summary>One run of a name's entity in a transcript, and what its actor does around it.</summary>
/// <param name="carryOut">Told of every effect; a <see cref="EntityEffect.Persist"/> is answered by <see cref="Written"/>.</param>
internal sealed class EntityRun(
    HostId host, CheckpointEntityOptions options, TranscriptTime time, Func<IncarnationId> newIncarnation, RefusedUnlinks refused, ReattachHold hold,
    EndedPrograms ended, StoppedHosts stopped, StoppedHosts relays, Action<EntityRun, EntityEffect> carryOut)
{
    public static readonly CheckpointEntityOptions Options = new()
    {
        ReattachGrace = TimeSpan.FromMilliseconds(1000),
        RetryInterval = TimeSpan.FromMilliseconds(50),
        RecheckInterval = TimeSpan.FromMilliseconds(100),
        AgentPatience = TimeSpan.FromMilliseconds(500),
        AbsentLinger = TimeSpan.FromMilliseconds(5000),
        PassivateAfter = TimeSpan.FromDays(1),
        SweepInterval = TimeSpan.FromSeconds(1),
        QueuedCommandsMax = 256,
        JournalRowsMax = 20,
        PingsPerSecond = 1000,
    };

    private readonly EntityMachine _machine = new(host, options, newIncarnation, refused)
    {
        Hold = hold,
        Ended = ended,
        Stopped = stopped,
        StoppedRelays = relays,
    };
    private readonly Queue<EntityInput> _held = [];
    private bool _isWriting;
    private long _armedFor = AisTime.End;

    public HostId Host => host;

    public bool IsOver { get; private set; }

    /// <summary>Of the journal's rows, as far as this run knows.</summary>
    public long LastSequence { get; set; }

    public void Tell(EntityInput input)
    {
        if (_isWriting)
            _held.Enqueue(input);
        else if (!IsOver)
            Step(input);
    }

    public void Written(bool isStored)
    {
        _isWriting = false;
        Step(isStored ? EntityInput.Stored.Instance : new EntityInput.NotStored(false, "another run has written"));
        if (!isStored)
            End();
        while (!_isWriting && _held.TryDequeue(out var input))
            Tell(input);
    }

    public void End()
    {
        if (IsOver)
            return;
        IsOver = true;
        Step(EntityInput.Stopped.Instance);
    }

    private void Step(EntityInput input)
    {
        var effects = _machine.Step(input, time.Now, time.Wall);
        _machine.Verify();
        foreach (var effect in effects)
        {
            _isWriting |= effect is EntityEffect.Persist;
            carryOut(this, effect);
        }

        if (_machine.NextDue == _armedFor)
            return;
        var due = _armedFor = _machine.NextDue;
        if (due == AisTime.End)
            return;
        time.At(Math.Max(TranscriptTime.Millisecond, due - time.Now), () =>
        {
            if (_armedFor != due)
                return;
            _armedFor = AisTime.End;
            Tell(EntityInput.Tick.Instance);
        });
    }
}
