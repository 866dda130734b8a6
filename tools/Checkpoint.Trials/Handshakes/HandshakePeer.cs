using Akka.Actor;
using Akka.Configuration;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Trials.Handshakes;

/// <summary>An Akka system with a valid certificate, which talks to hosts and has them talk to it, at any address.</summary>
public sealed class HandshakePeer : IAsyncDisposable
{
    private const string Receptionist = "/system/receptionist";

    private readonly ActorSystem _system;

    public HandshakePeer(string address, int port, TlsOptions tls) => _system = ActorSystem.Create("peer", ConfigurationFactory.ParseString(string.Create(
        CultureInfo.InvariantCulture,
        $$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          log-dead-letters = off
          actor.provider = remote
          remote {
            retry-gate-closed-for = 50ms
            enabled-transports = ["akka.remote.checkpoint-tcp"]
            checkpoint-tcp {
              transport-class = "Checkpoint.Transport.SocketTransport, Checkpoint.Transport"
              hostname = "{{address}}"
              port = {{port}}
              role = member # A client would bypass the relay once it has learned the host's own address.
              tls { enabled = on, certificate = "{{tls.Certificate}}", key = "{{tls.Key}}", authority = "{{tls.Authority}}" }
            }
          }
        }
        """)));

    /// <summary>No failed connection may do that.</summary>
    public bool HasEnded => _system.WhenTerminated.IsCompleted;

    /// <summary>
    /// Connects to whoever is at that address, unless a connection is there. The question has a sender: Akka answers one that cannot be delivered, and
    /// without a sender that throws and ends all remoting of the system.
    /// </summary>
    public void Call(string address) => SelectionAt(address).Tell(new Identify(address), _system.DeadLetters);

    /// <summary>Has a host connect to another address: that is where its answer has to go.</summary>
    public void HaveCall(string host, string address) =>
        SelectionAt(host).Tell(new Identify(address), ((ExtendedActorSystem)_system).Provider.ResolveActorRef($"akka.ssl.tcp://peer@{address}/user/nobody"));

    public async ValueTask DisposeAsync() => await _system.Terminate();

    private ActorSelection SelectionAt(string address) => _system.ActorSelection($"akka.ssl.tcp://checkpoint@{address}{Receptionist}");
}
