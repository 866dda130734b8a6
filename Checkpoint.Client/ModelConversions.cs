using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>From what the protocol says to what an application reads, and back: dates and durations instead of nanoseconds.</summary>
internal static class ModelConversions
{
    extension(CheckpointAttributes)
    {
        public static CheckpointAttributes Of(CreationAttributes attributes) => new()
        {
            Flags = attributes.Flags,
            Retention = RetentionOf(attributes.RetentionDuration),
            MaxSections = attributes.MaxSections,
            MaxSectionSize = Signed(attributes.MaxSectionSize),
            MaxSectionIdSize = Signed(attributes.MaxSectionIdSize),
            CheckpointSize = Signed(attributes.CheckpointSize),
        };
    }

    /// <exception cref="CheckpointException">INVALID_PARAM, with every fault in one message.</exception>
    public static CreationAttributes ToCreationAttributes(this CheckpointAttributes attributes)
    {
        var faults = string.Join("; ", attributes.Faults());
        if (faults.Length > 0)
            throw new CheckpointException(AisStatus.InvalidParam, faults);
        return new(
            attributes.Flags,
            Unsigned(attributes.CheckpointSize),
            AisTime.FromTimeSpan(attributes.Retention),
            (uint)attributes.MaxSections,
            Unsigned(attributes.MaxSectionSize),
            Unsigned(attributes.MaxSectionIdSize));
    }

    /// <exception cref="CheckpointException">INVALID_PARAM.</exception>
    public static LimitSet ToLimitSet(this CheckpointLimits limits)
    {
        if (limits is not { MaxSections: >= 0 and <= uint.MaxValue, MaxSectionSize: >= 0, MaxSectionIdSize: >= 0, CheckpointSize: >= 0 })
            throw new CheckpointException(
                AisStatus.InvalidParam, $"{limits}: no limit may be negative, and MaxSections may be at most {uint.MaxValue}");
        return new(
            (uint)limits.MaxSections, Unsigned(limits.MaxSectionSize), Unsigned(limits.MaxSectionIdSize), Unsigned(limits.CheckpointSize));
    }

    public static CheckpointLimits ToLimits(this CheckpointAttributes attributes) => new()
    {
        MaxSections = attributes.MaxSections,
        MaxSectionSize = attributes.MaxSectionSize,
        MaxSectionIdSize = attributes.MaxSectionIdSize,
        CheckpointSize = attributes.CheckpointSize,
    };

    public static string RetentionText(TimeSpan retention) => AisTime.FromTimeSpan(retention) == AisTime.End ? "forever" : $"{retention}";

    public static CheckpointStatus ToStatus(this CheckpointDescriptor told) => new(CheckpointAttributes.Of(told.Attributes), told.SectionCount, told.MemoryUsed);

    public static SectionInfo ToInfo(this SectionDescriptor told) =>
        new(told.Id, told.Size, DateOf(told.ExpirationTime), AisTime.ToUtc(told.LastUpdate), told.State == SectionState.Corrupted);

    public static CheckpointInfo ToInfo(this SessionProtocol.CheckpointRow told) =>
        new(told.Name, told.Incarnation, told.Unlinked, told.Flags, told.Sections, told.UsedSize, told.Orderer, told.SetAside);

    public static CheckpointDetails ToDetails(this SessionProtocol.CheckpointDetail told) => new()
    {
        Name = told.Name,
        Incarnation = told.Incarnation,
        Created = AisTime.ToUtc(told.CreationTimestamp),
        Attributes = CheckpointAttributes.Of(told.Attributes),
        Retention = RetentionOf(told.RetentionDuration),
        UsedBytes = told.UsedSize,
        SectionCount = told.NumSections,
        CorruptedSections = told.NumCorruptSections,
        Openers = told.NumOpeners,
        Readers = told.NumReaders,
        Writers = told.NumWriters,
        Position = told.Position,
        Orderer = told.Orderer,
        IsSetAside = told.SetAside,
        Replicas = [.. told.Replicas.Select(replica => new ReplicaInfo(replica.NodeName, replica.IsActive, replica.IsFull))],
    };

    /// <param name="nanoseconds">Since 1970 UTC.</param>
    /// <returns>Null for never.</returns>
    public static DateTimeOffset? DateOf(long nanoseconds) => nanoseconds == AisTime.End ? null : AisTime.ToUtc(nanoseconds);

    /// <param name="date">Null for never.</param>
    /// <returns>Nanoseconds since 1970 UTC.</returns>
    public static long NanosecondsOf(DateTimeOffset? date) =>
        date is { } at ? Math.Max(AisTime.FromUtc(at), RelativeExpirations.LowestTime) : AisTime.End;

    /// <returns>As <see cref="ContentOp.Set"/> takes it. A duration needs a <see cref="SessionProtocol.Commit"/>.</returns>
    public static long NanosecondsOf(SectionExpiration expiration) => expiration switch
    {
        { IsKept: true } => ContentOp.Set.Kept,
        { Duration: { } duration } => RelativeExpirations.Of(AisTime.FromTimeSpan(duration)),
        _ => NanosecondsOf(expiration.Time),
    };

    private static TimeSpan RetentionOf(long nanoseconds) => nanoseconds == AisTime.End ? Timeout.InfiniteTimeSpan : AisTime.ToTimeSpan(nanoseconds);

    /// <summary>A C program says "without limit" with all bits set.</summary>
    private static long Signed(ulong bytes) => (long)Math.Min(bytes, long.MaxValue);

    private static ulong Unsigned(long bytes) => bytes == long.MaxValue ? ulong.MaxValue : (ulong)bytes;
}
