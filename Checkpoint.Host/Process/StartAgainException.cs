namespace Checkpoint.Host.Lifecycle;

/// <summary>This actor system will not get into the cluster; another one may. The message says why.</summary>
public sealed class StartAgainException(string message) : Exception(message);
