namespace Checkpoint.Cli.Export;

/// <summary>What an export file is made of, in its order; <c>docs/WIRE.md</c> has the bytes.</summary>
public abstract record ExportRecord
{
    /// <summary>A checkpoint begins; its sections follow.</summary>
    /// <param name="Attributes">Those of its creation, with the present limits.</param>
    /// <param name="Retention">Nanoseconds, as it was when the file was made.</param>
    public sealed record Checkpoint(CheckpointName Name, CreationAttributes Attributes, long Retention) : ExportRecord
    {
        /// <summary>Null unless they were raised. Earlier programs name them when they open it.</summary>
        internal LimitSet? LimitsAtCreation { get; init; }
    }

    /// <param name="ExpirationTime">Nanoseconds since 1970 UTC; <see cref="AisTime.End"/> is never.</param>
    public sealed record Section(SectionId Id, long ExpirationTime, ReadOnlyMemory<byte> Data, SectionTag Tag = default) : ExportRecord;

    /// <summary>The next section is a collection above 64 MiB. Its record has the first MiB, and pieces with the rest follow.</summary>
    public sealed record LargeSection(long Size) : ExportRecord;

    public sealed record Piece(ReadOnlyMemory<byte> Data) : ExportRecord;

    /// <summary>What the checkpoint's sections of these ids were so far counts no more: those of them that still existed follow.</summary>
    public sealed record Changed(IReadOnlyList<SectionId> Ids) : ExportRecord;
}
