using System.Collections.Immutable;

namespace Checkpoint.Redis;

/// <summary>How the commit of a run may store collections.</summary>
/// <param name="MaxBytes">The size to which one may grow.</param>
/// <param name="NotRebuilt">Those that keep their pages even if they are sparse.</param>
internal readonly record struct CollectionLimits(long MaxBytes, ImmutableHashSet<SectionId> NotRebuilt)
{
    /// <summary>Consumers may exceed the limits of a key and a database by this much, because a full stream must still be worked off.</summary>
    public long ConsumerReserveBytes => MaxBytes / 16;
}
