using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Everything that can happen to a <see cref="HostMachine"/>. Inputs are taken one at a time, in the order in which they happened.</summary>
public closed record MachineInput
{
    /// <summary>It is about the hosts, the journal of views, or an alarm, and not about content.</summary>
    public closed record ClusterNews : MachineInput;

    /// <summary>Time has passed. At least every <see cref="MachineOptions.TickInterval"/>; the first one starts the machine.</summary>
    public sealed record Tick : MachineInput
    {
        public static readonly Tick Instance = new();
    }

    /// <summary>A whole message from another host's agent, as sent by <see cref="MachineOutput.Send"/> there.</summary>
    public sealed record FromHost(HostId From, HostMessage Message) : MachineInput;

    /// <summary>A command of an actor of this host. Answered by exactly one <see cref="MachineOutput.Reply"/>, at the latest shortly after its deadline.</summary>
    /// <param name="Caller">Opaque; given back in Reply and Push. Compared by Equals (an IActorRef is right).</param>
    public sealed record Local(ReplicaAgentProtocol.AgentCommand Command, object Caller) : MachineInput;

    /// <summary>Cluster gossip changed. Whole sets each time, of members with the role <c>checkpoint</c> only, this host included.</summary>
    /// <param name="Up">Members Up (or Joining to be Up soon is NOT enough; Leaving and Exiting ones are not Up).</param>
    /// <param name="Unreachable">Those of them that Akka's failure detector holds unreachable. See <see cref="GossipVerdicts"/>.</param>
    public sealed record Membership(IReadOnlyCollection<HostId> Up, IReadOnlyCollection<HostId> Unreachable) : ClusterNews
    {
        /// <summary>The release of each of <see cref="Up"/>.</summary>
        public IReadOnlyDictionary<HostId, HostRelease> Releases { get; init; } = Up.ToDictionary(host => host, _ => ReleaseRole.Own);
    }

    /// <summary>
    /// Certain knowledge: this run of this host is over (the machine's kernel says so, fencing, or the operator's force).
    /// A new uid at a known address need not be told: the machine sees it in <see cref="Membership"/>.
    /// </summary>
    public sealed record KnownDead(HostId Host, string Why) : ClusterNews;

    /// <summary>The host left gracefully and its process no longer serves (it was removed after Exiting, without being downed). As good as known dead.</summary>
    public sealed record Left(HostId Host) : ClusterNews;

    /// <summary>An operator has drained this run, so the cluster is whole without it.</summary>
    public sealed record Drained(HostId Host) : ClusterNews;

    /// <summary>A closed socket, a DisassociatedEvent: a reason to ask (<see cref="MachineOutput.Probe"/>) and to propose, not knowledge.</summary>
    public sealed record Suspect(HostId Host) : ClusterNews;

    /// <summary>Its port takes connections: the process lives or hangs, so that one of them ended was no word about it.</summary>
    public sealed record Listens(HostId Host) : ClusterNews;

    /// <summary>Its link to this host has ended, and its port on another machine refuses connections. That is no proof of its death: its lease is waited for.</summary>
    public sealed record Refuses(HostId Host) : ClusterNews;

    /// <summary>Answer to <see cref="MachineOutput.ReadViews"/>: the newest row of the journal, or null when there is none. May also come unasked.</summary>
    public sealed record ViewRow(View? Row) : ClusterNews
    {
        /// <summary>All rows that the journal keeps, oldest first.</summary>
        public IReadOnlyList<View> Kept { get; init; } = Row is null ? [] : [Row];
    }

    /// <summary>Answer to <see cref="MachineOutput.AppendView"/>.</summary>
    /// <param name="Won">The row is in the journal. When false somebody else's has that number, or the outcome is unknown.</param>
    /// <param name="Newest">The newest row of the journal as read after the attempt (own or other); null when it could not be read.</param>
    public sealed record ViewAppended(long Number, bool Won, View? Newest) : ClusterNews
    {
        /// <inheritdoc cref="ViewRow.Kept"/>
        public IReadOnlyList<View> Kept { get; init; } = Newest is null ? [] : [Newest];
    }

    /// <summary>A seed serves another cluster, and this host gives way: it stops serving. Null: that is over.</summary>
    public sealed record Yield(Alarm? Why) : ClusterNews;

    /// <summary>What is wrong with the servers that decide the views; null if nothing is. The machine only reports it.</summary>
    public sealed record JournalHealth(Alarm? Alarm) : ClusterNews;

    /// <summary>What is wrong with this host's clients and files. The machine only reports it.</summary>
    public sealed record LocalAlarms(IReadOnlyList<Alarm> Alarms) : ClusterNews;

    /// <summary>This host's certificates and Redis users, as in <see cref="HostMessage.Credentials"/>.</summary>
    public sealed record Credentials(long RenewAt, long ExpiresAt, ulong Users) : ClusterNews
    {
        public static readonly Credentials None = new(AisTime.End, AisTime.End, 0);
    }

    /// <summary>A ReadViews or AppendView failed because the journal is away; nothing is known of its outcome. The machine tries again by itself.</summary>
    public sealed record JournalAway : ClusterNews
    {
        public static readonly JournalAway Instance = new();
    }

    /// <summary>Answer to <see cref="MachineOutput.Continue"/>: one more slice of what is too much for one step.</summary>
    public sealed record Continue : MachineInput
    {
        public static readonly Continue Instance = new();
    }

    /// <summary>The actor behind this caller stopped: its tracking ends, and nothing more is told to it.</summary>
    public sealed record Forget(object Caller) : MachineInput;

    /// <summary>
    /// This host has no memory for sections that grow, or has it again. While it has none, no orderer of the view lets a section or a checkpoint
    /// be created or a section grow (NO_MEMORY); what needs no more than there is goes on, fills of newcomers too.
    /// </summary>
    /// <param name="IsCritical">Overwrites have to wait too.</param>
    public sealed record Memory(bool IsExhausted, bool IsCritical = false) : MachineInput;

    /// <summary>The links that hold large messages, once in each <see cref="LinkBacklogs.Interval"/>.</summary>
    public sealed record Backlogs(IReadOnlyDictionary<HostId, LinkBacklog> ByHost) : MachineInput;

    /// <summary>A client waits for an entity on that host. It is only needed while a host is joining.</summary>
    public sealed record Awaits(HostId Host) : ClusterNews;

    /// <summary>Answer to a <see cref="Map.SectionMapProtocol.Save"/>.</summary>
    public sealed record Stored(Map.SectionMapProtocol.SaveResult Outcome) : MachineInput;

    /// <summary>Answer to the oldest <paramref name="Batches"/> outstanding <see cref="MachineOutput.AppendRedo"/>.</summary>
    /// <param name="Failure">Null if the kernel has them.</param>
    public sealed record RedoAppended(int Batches, string? Failure) : MachineInput, Akka.Event.IDeadLetterSuppression;

    /// <summary>See <see cref="Map.SectionMapProtocol.StoreChanged"/>.</summary>
    public sealed record StoreChanged : MachineInput;

    /// <summary>This host can run entities, so a view may take it in. Also on the EventStream.</summary>
    public sealed record ShardStarted : MachineInput
    {
        public static readonly ShardStarted Instance = new();
    }

    /// <summary>The start of this host is over: from now on it is missed as soon as any other.</summary>
    public sealed record Arrived : MachineInput
    {
        public static readonly Arrived Instance = new();
    }

    /// <summary>
    /// The last step of a graceful leave, after <see cref="ReplicaAgentProtocol.DrainHost"/>: this host answers nothing from now on and tells the others
    /// that it is out, so that they need not wait for its lease. Keep ticking for some heartbeats so that the others hear of it.
    /// </summary>
    public sealed record Retire : MachineInput
    {
        public static readonly Retire Instance = new();
    }
}
