namespace Checkpoint.Client.Connection;

/// <summary>A message of a session that has its bytes already: its caller made them, so they are not made a second time.</summary>
internal sealed record EncodedMessage(string Manifest, ReadOnlyMemory<byte> Bytes);
