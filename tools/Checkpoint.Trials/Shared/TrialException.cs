namespace Checkpoint.Trials;

/// <summary>The trial cannot go on. The runner reports that as a fault.</summary>
public sealed class TrialException(string message) : Exception(message);
