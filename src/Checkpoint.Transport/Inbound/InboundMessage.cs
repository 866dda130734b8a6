namespace Checkpoint.Transport.Inbound;

/// <summary>Whom a message of Akka.Remote is for in the end, and of what kind it is. Its sender is not among it, since that may be a lie.</summary>
/// <param name="Path">Within the system, without an incarnation's number, as <c>/user/a</c>; empty where a selection leaves it open.</param>
/// <param name="SerializerId">Whose bytes it is.</param>
/// <param name="Manifest">What kind of it; empty: it has only one.</param>
/// <param name="Via">The path of who is asked to pass it on (a cluster client's receptionist), or empty.</param>
internal readonly record struct InboundMessage(string Path, int SerializerId, string Manifest, string Via);
