using Akka.Actor.Setup;
using Checkpoint.Transport.Secrets;

namespace Checkpoint.Transport.Inbound;

/// <summary>
/// What a peer that is no host may send, part of an actor system's setup. What it may not is dropped and told once a minute. Without it, and
/// where nobody asks for a role (neither TLS nor a secret), everything is let in.
/// </summary>
/// <param name="allows">Called for each message of a client or member, on the thread that reads its connection.</param>
internal sealed class InboundRules(Func<Role, InboundMessage, bool> allows) : Setup
{
    internal bool Allows(Role role, InboundMessage message) => allows(role, message);
}
