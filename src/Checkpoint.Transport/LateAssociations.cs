using System.Reflection;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;

namespace Checkpoint.Transport;

/// <summary>
/// Closes associations that stand only when Akka.Remote has already given their address up, as it does with a host that is removed from the cluster. Akka
/// would leave them open and unread, and the other system takes them for what it sends: a host that has just begun in the dead one's place would not be heard.
/// Whatever else connects the two is closed as well, since it may be the half that was to be used with this one; both connect anew.
/// Without this, Akka's heartbeats keep the unread connection alive, and the other system's messages are lost with no log line (seen in Akka.Remote 1.5.74).
/// </summary>
internal sealed class LateAssociations : ReceiveActor
{
    private const string Name = "checkpoint-late-associations";

    /// <summary>What Akka tells the actor that is to use the association; when that has stopped, it is a dead letter. There is no public way to it.</summary>
    private static readonly PropertyInfo Association = typeof(IRemoteActorRefProvider).Assembly
        .GetType("Akka.Remote.EndpointWriter+Handle", throwOnError: true)!.GetProperty("ProtocolHandle")
        ?? throw new MissingMemberException("Akka.Remote.EndpointWriter+Handle", "ProtocolHandle");

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IRemoteActorRefProvider _remoting = (IRemoteActorRefProvider)((ExtendedActorSystem)Context.System).Provider;

    public LateAssociations() => Receive<DeadLetter>(
        letter => Close((AssociationHandle)Association.GetValue(letter.Message)!),
        letter => Association.DeclaringType!.IsInstanceOfType(letter.Message));

    public static void Begin(ExtendedActorSystem system) => system.SystemActorOf(Props.Create(() => new LateAssociations()), Name);

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));

    /// <summary>Other dead letters are none of its business, and would be logged as unhandled.</summary>
    protected override void Unhandled(object message)
    {
    }

    private void Close(AssociationHandle association)
    {
        association.Disassociate("its address was given up", _log);
        _remoting.Quarantine(association.RemoteAddress, null); // Without a run's number it closes what there is, and refuses nobody.
    }
}
