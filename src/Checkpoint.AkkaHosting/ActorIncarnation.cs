namespace Checkpoint.Client;

/// <summary>One life of a persistent actor, from its recovery on. Once a later one has saved, it may change no snapshot.</summary>
/// <param name="began">The time of its recovery, in ticks of UTC.</param>
internal sealed class ActorIncarnation(string persistenceId, long began)
{
    public string PersistenceId => persistenceId;

    /// <summary>A later incarnation has a higher rank.</summary>
    public long Rank { get; private set; } = began;

    /// <summary>It is later than the one whose snapshots it recovers from, whatever the clocks of their nodes say.</summary>
    public void Succeed(SnapshotIndex index) => Rank = Math.Max(Rank, index.Writer + 1);

    /// <exception cref="InvalidOperationException">A later incarnation has saved.</exception>
    public void ThrowIfReplaced(SnapshotIndex index)
    {
        if (index.Writer > Rank)
        {
            throw new InvalidOperationException(
                $"A later incarnation of {persistenceId} has saved a snapshot, so this one may change none. Stop this actor.");
        }
    }
}
