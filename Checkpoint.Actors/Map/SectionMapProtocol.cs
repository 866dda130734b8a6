using Checkpoint.Actors.Storage;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>What the ReplicaAgent tells the host's section map: stable content only, in order. Not answered; the map applies it at its own pace.</summary>
public static class SectionMapProtocol
{
    /// <summary>The parts of a table that have changed since the last such message, all as of one update. The map disposes of them.</summary>
    public sealed record PartsChanged(IncarnationId Incarnation, IReadOnlyList<PartSnapshot> Parts);

    /// <summary>The incarnation is gone from this host: its parts leave the map and are refused from now on.</summary>
    public sealed record Dropped(IncarnationId Incarnation);

    /// <summary><see cref="PartsChanged"/> and <see cref="Dropped"/>, in order. A message for each would cost more than its work does.</summary>
    public sealed record Batch(IReadOnlyList<object> Messages);
}
