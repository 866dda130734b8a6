namespace Checkpoint.Client;

/// <summary>Competes for a leadership, and calls <paramref name="lead"/> with each term, the job's state, and the term's token.</summary>
internal delegate Task LeaderRole(
    ICheckpointClient client, Func<LeaderTerm, object, CancellationToken, Task> lead, CancellationToken cancel);
