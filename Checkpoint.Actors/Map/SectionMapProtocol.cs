using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>What the ReplicaAgent tells the host's section map: stable content only, in order. The map applies it at its own pace.</summary>
public static class SectionMapProtocol
{
    /// <summary>The parts of a table that have changed since the last such message, all as of one update. The map disposes of them.</summary>
    public sealed record PartsChanged(IncarnationId Incarnation, IReadOnlyList<PartSnapshot> Parts)
    {
        /// <summary>The number of parts of the whole table.</summary>
        public int PartCount { get; init; } = 1;
    }

    /// <summary>
    /// Asks which parts have a section's header and its first pages, and has them written without waiting for a flush. Answered by
    /// <see cref="Located"/>.
    /// </summary>
    public sealed record Locate(IncarnationId Incarnation, SectionId Section, int Pages) : Akka.Actor.INoSerializationVerificationNeeded;

    /// <summary>Parts with these stamps are all as of one update.</summary>
    /// <param name="PartCount">The number of parts of the whole table after that update; 0 if the map has nothing of it.</param>
    /// <param name="Parts">Those that were asked for. One that has always been empty is left out.</param>
    public sealed record Located(int PartCount, IReadOnlyList<LocatedPart> Parts) : Akka.Actor.INoSerializationVerificationNeeded;

    public readonly record struct LocatedPart(int Number, int Bucket, BucketKey Key, long Stamp);

    /// <summary>The incarnation is gone from this host: its parts leave the map and are refused from now on.</summary>
    public sealed record Dropped(IncarnationId Incarnation);

    /// <summary>
    /// The only way by which parts of saved checkpoints come: they go into the map, and from there into the store. The map disposes of them.
    /// Answered by <see cref="SaveResult"/>; one is under way at a time.
    /// </summary>
    public sealed record Save(WriteBatch Changes);

    /// <param name="Failure">Null: the batch is on disk.</param>
    /// <param name="Checkpoints">In the store.</param>
    /// <param name="Bytes">Of the store's files.</param>
    public sealed record SaveResult(string? Failure, int Checkpoints, long Bytes)
        : Akka.Actor.INoSerializationVerificationNeeded, Akka.Event.IDeadLetterSuppression
    {
        /// <inheritdoc cref="ContentStore.NeedsRewrite"/>
        public bool NeedsRewrite { get; init; }

        /// <summary>The store may be giving back disk space, so its size is not final.</summary>
        public bool IsShrinking { get; init; }

        /// <summary>The result of <see cref="ContentStore.Commit"/>.</summary>
        public Dictionary<IncarnationId, PartRewrites> Rewrites { get; init; } = [];
    }

    /// <summary>On the EventStream: another program has removed or changed the store's files.</summary>
    public sealed record StoreChanged;

    /// <summary><see cref="PartsChanged"/>, <see cref="Dropped"/> and <see cref="Save"/>, in order. A message for each would cost more than its work does.</summary>
    public sealed record Batch(IReadOnlyList<object> Messages);
}
