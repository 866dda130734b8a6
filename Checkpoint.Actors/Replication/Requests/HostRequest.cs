using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

internal enum RequestStage
{
    /// <summary>Nobody has looked at it yet.</summary>
    New,

    /// <summary>It waits until it may go on: it is in no log, and no other host has it.</summary>
    Held,

    /// <summary>Somebody is at it: this host's log, mark or job.</summary>
    Taken,

    /// <summary>On its way to another host, which answers.</summary>
    Sent,

    /// <summary>A change that was on its way when the view changed: its host is asked what became of it.</summary>
    Asked,

    Answered,
}

/// <summary>What an actor of this host or another host asks of an incarnation, until it is answered, once. The kinds say what differs between them.</summary>
/// <param name="deadline">By this host's clock.</param>
/// <param name="caller">An actor of this host. Null: <see cref="Peer"/> asks for one of its own, since it cannot do it itself.</param>
internal abstract class HostRequest(MachineContext context, long deadline, object? caller)
{
    /// <summary>What goes with "moved".</summary>
    public static readonly ContentResult NotHere = new(AisStatus.TryAgain, "another host is now the primary");

    public abstract IncarnationId Incarnation { get; }

    public long Deadline => deadline;

    public object? Caller => caller;

    public bool IsRemote => caller is null;

    /// <summary>When it has been held long enough, though its deadline may be later.</summary>
    public virtual long HeldUntil { get; } = Math.Min(deadline, context.Now + context.Options.ParkedMax);

    public RequestStage Stage { get; private set; }

    /// <summary>The other host: where it was sent, or who asks.</summary>
    public HostId? Peer { get; set; }

    /// <summary>Under which that host answers, or is answered. Repeated sendings have the same.</summary>
    public ulong Id { get; set; }

    /// <summary>Held: not before this. Sent: again at this time.</summary>
    public long TryAt { get; set; }

    /// <summary>Until it is sent again; it grows.</summary>
    public long Patience { get; set; }

    /// <summary>Those among which it is counted, and its place there; set by them.</summary>
    public (Requests? Requests, int Index) Place { get; set; } = (null, -1);

    protected MachineContext Context => context;

    /// <summary>It may have taken effect, or may yet: whoever gives it up has to say so.</summary>
    public abstract bool MayTakeEffect { get; }

    /// <summary>Does what may be done now: answers it, or leaves it at another stage.</summary>
    public abstract void Go();

    /// <summary>What <see cref="Peer"/> is told, each time that it is sent.</summary>
    public abstract HostMessage Message();

    /// <summary>A new view: it begins again.</summary>
    public virtual void OnAdopted(View view) => Place.Requests!.Hold(this);

    /// <summary>It was held long enough, or its deadline is over.</summary>
    public virtual void OnLate() => Answer(MayTakeEffect
        ? new ContentResult(AisStatus.Timeout, "it was not committed before the deadline")
        : new ContentResult(AisStatus.TryAgain, "nothing was applied: no host could take it in time"));

    /// <summary>The update that it waited for may never become stable: it begins again.</summary>
    /// <param name="result">What it would have been told.</param>
    public virtual void OnUnstable(ContentResult result, string why) => Place.Requests!.Hold(this);

    /// <summary>Answers once; later ones are ignored.</summary>
    public void Answer(ContentResult result)
    {
        if (End())
            Tell(result, wasMoved: false);
    }

    /// <summary>Not done, and not to be done here: the other host finds out who can.</summary>
    public void Moved()
    {
        if (End())
            Tell(NotHere, wasMoved: true);
    }

    /// <returns>False when it has been answered before.</returns>
    public bool End()
    {
        if (Stage == RequestStage.Answered)
            return false;
        Place.Requests?.Leave(this);
        Enter(RequestStage.Answered);
        return true;
    }

    /// <summary>For <see cref="Requests"/>, which count them.</summary>
    public virtual void Enter(RequestStage stage) => Stage = stage;

    protected abstract void Tell(ContentResult result, bool wasMoved);
}
