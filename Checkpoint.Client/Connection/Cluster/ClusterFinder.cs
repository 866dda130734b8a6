using System.Collections.Immutable;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Remote;
using Checkpoint.Protocol;
using Checkpoint.Transport;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Client.Connection;

/// <summary>
/// Finds a host that serves, as a cluster client, and carries a session's messages over Akka where no gateway does: a host says where its gateway is, and is
/// talked to there if it can be.
/// </summary>
internal sealed class ClusterFinder : ReceiveActor
{
    private const string ThroughAkka = "through Akka";

    private readonly ConnectionSetup _setup;
    private readonly ClientConnection _connection;
    private readonly ContactBook _contacts;
    private readonly ClientTransport _transport;
    private readonly GatewayWays _gateways;
    private readonly Action _stopped;
    private readonly MissingSecretCheck? _secretCheck;
    private readonly SocketTransport? _sockets = SocketTransport.Of(Context.System);
    private WrongCredentialsCheck? _credentialsCheck;
    private IActorRef _joiner = ActorRefs.Nobody;

    /// <summary>The attempt that no host has admitted yet, and whom it asks.</summary>
    private (ConnectionEffect.Join Join, ImmutableHashSet<ActorPath> Asked)? _joining;
    private SessionLink? _link;

    /// <param name="stopped">Is called when this actor has stopped.</param>
    public ClusterFinder(ClientConnection connection, ConnectionSetup setup, ContactBook book, ClientTransport transport, Action stopped)
    {
        (_connection, _setup, _contacts, _transport, _stopped) = (connection, setup, book, transport, stopped);
        var contacts = book.Given;
        _gateways = new GatewayWays(connection, setup, _sockets, isTcpOnly: transport == ClientTransport.Tcp);
        if (_sockets is { HasCredentials: true })
            _credentialsCheck = new WrongCredentialsCheck(connection, _sockets, contacts);
        else
            _secretCheck = new MissingSecretCheck(connection, contacts);

        Receive<Find>(find => Join(find.Join));
        Receive<Contacts>(known => _contacts.Learn(known.Paths));
        Receive<Refused>(refused => _connection.Refused(refused.Attempt, refused.Farewell));
        Receive<Admission>(OnAdmission);
        Receive<GatewayTried>(OnGatewayTried);
        Receive<DisassociatedEvent>(OnDisassociated);
        Receive<AssociationErrorEvent>(failed => Unreachable(failed.RemoteAddress, CauseOf(failed)));
        Receive<TerminationHook>(_ => Context.Stop(Self));
        ReceiveAny(OnSessionMessage);
    }

    public static Props Props(
        ClientConnection connection, ConnectionSetup setup, ContactBook book, ClientTransport transport, Action stopped) =>
        Akka.Actor.Props.Create(() => new ClusterFinder(connection, setup, book, transport, stopped)).WithDeploy(Deploy.Local);

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));

        // The hook comes after the application's actors have stopped, when remoting begins to end.
        ((ExtendedActorSystem)Context.System).SystemGuardian.Tell(RegisterTerminationHook.Instance);
    }

    protected override void PostStop()
    {
        _stopped();
        if (_link is { } link)
            _connection.Broken(link, "its actor system has ended");
    }

    /// <summary>Another instance would know nothing of the first one's session.</summary>
    protected override void PreRestart(Exception reason, object message)
    {
        _connection.Close($"the client failed: {reason}");
        Context.Stop(Self);
    }

    /// <summary>The stop is on its way; nothing is started.</summary>
    protected override void PostRestart(Exception reason)
    {
    }

    private void Join(ConnectionEffect.Join join)
    {
        Context.Stop(_joiner);
        var contacts = _contacts.Except(join.Avoid?.Address, _sockets is null ? null : _sockets.OwnNameOf);
        _joining = (join, contacts);
        _joiner = Context.ActorOf(Joiner.Props(join.Attempt, contacts, _setup.Hello, join.AskAll));
    }

    private void OnAdmission(Admission admission)
    {
        (_joining, _credentialsCheck) = (null, null);
        if (admission.Reply.Welcome.VersionRefusal is { } refusal)
        {
            LinkTo(admission, "").Leave(refusal.Reason);
            _connection.Refused(admission.Attempt, refusal);
            return;
        }

        if (_transport == ClientTransport.Akka)
        {
            Use(admission, ThroughAkka);
            return;
        }

        _connection.Found(admission.Attempt);
        var self = Self;
        _ = WorkerThreads.Shared.RunAsync(() =>
        {
            var (link, why) = _gateways.Connect(admission.Reply);
            self.Tell(new GatewayTried(admission, link, why), ActorRefs.NoSender);
        });
    }

    private void OnGatewayTried(GatewayTried tried)
    {
        if (tried.Link is { } link)
        {
            LinkTo(tried.Admission, "").Leave($"it goes on {link.Way}");
            link.Join(tried.Admission.Attempt);
        }
        else if (_transport == ClientTransport.Tcp)
        {
            LinkTo(tried.Admission, "").Leave("it may use TCP endpoints only");
            var host = tried.Admission.Reply.Welcome.HostName;
            _connection.Unreachable(host, tried.Why.Length > 0 ? tried.Why : "it has no TCP endpoint (checkpoint.gateway.endpoint)");
        }
        else
            Use(tried.Admission, tried.Why.Length == 0 ? ThroughAkka : $"{ThroughAkka}, since not by its gateway: {tried.Why}");
    }

    private void Use(Admission admission, string way)
    {
        ClientSystem.WarnOfSmallFrames(Context.System);
        var link = LinkTo(admission, way);
        if (_connection.Joined(admission.Attempt, admission.Reply.Welcome, link))
            _link = link;
    }

    private SessionLink LinkTo(Admission admission, string way) => new(admission.Session, Self, _setup.AnswerBytesMax, way);

    private void OnSessionMessage(object message)
    {
        if (_link is not { } link || !link.IsFrom(Sender))
            return;

        try
        {
            if (link.Receive(message) is { } whole)
                _connection.Received(link, whole);
        }
        catch (WireFormatException wrong)
        {
            _connection.Broken(link, wrong.Message);
        }
    }

    private void OnDisassociated(DisassociatedEvent broken)
    {
        if (_link is { } link && broken.RemoteAddress.Equals(link.Address))
            _connection.Broken(link, "its link broke");
        else
            Unreachable(broken.RemoteAddress, null);
    }

    /// <returns>Null when the other side closed the connection: what Akka says of that helps nobody.</returns>
    private static string? CauseOf(AssociationErrorEvent failed) =>
        Causes.Of(failed.Cause) is var cause && cause.Contains("explicitly disassociated", StringComparison.Ordinal) ? null : cause;

    private void Unreachable(Address? address, string? cause)
    {
        if (address is null)
            return;
        if (_joining is var (join, asked) && _sockets?.OwnNameOf(address) is { } own && !own.Equals(address) && asked.Any(contact => contact.Address.Equals(address)))
        {
            Join(join); // The host has another name for itself, and listens only to that.
            return;
        }

        _connection.Unreachable($"{address.Host}:{address.Port}", cause);
        _secretCheck?.Start(address);
        _credentialsCheck?.Start();
    }

    /// <summary>Begins an attempt. Like the messages below it stays in this process, and must pass <c>serialize-messages = on</c> untouched.</summary>
    internal sealed record Find(ConnectionEffect.Join Join) : INoSerializationVerificationNeeded;

    /// <summary>Receptionists that a ClusterClient learned of.</summary>
    internal sealed record Contacts(IEnumerable<ActorPath> Paths) : INoSerializationVerificationNeeded;

    /// <summary>A host answered attempt number <paramref name="Attempt"/> with a farewell.</summary>
    internal sealed record Refused(int Attempt, SessionProtocol.Farewell Farewell) : INoSerializationVerificationNeeded;

    /// <summary>Attempt number <paramref name="Attempt"/> found a session.</summary>
    internal sealed record Admission(int Attempt, Admitted Reply, IActorRef Session) : INoSerializationVerificationNeeded;

    private sealed record GatewayTried(Admission Admission, SocketLink? Link, string Why) : INoSerializationVerificationNeeded;
}
