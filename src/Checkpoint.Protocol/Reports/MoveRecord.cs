namespace Checkpoint.Protocol;

/// <summary>What a cluster has recorded about a name that a promotion has concerned: one section of <see cref="Checkpoint"/>.</summary>
internal abstract record MoveRecord
{
    /// <summary>A refusal begins with these words. The C library prints a reason of ACCESS only if it has them.</summary>
    public const string RefusalPrefix = "moved to another site:";

    private const int SectionBytesMax = 512;

    /// <summary>It belongs to the service. The id of each section is a checkpoint's name.</summary>
    public static readonly CheckpointName Checkpoint = new("safCkpt=checkpoint-moved");

    public static readonly CreationAttributes Attributes =
        new(CreationFlags.WriteAllReplicas, 0, AisTime.End, int.MaxValue, SectionBytesMax, CheckpointName.LengthMaxBytes);

    public static SectionId SectionOf(CheckpointName name) => new(name.Bytes.ToArray());

    /// <summary>A promoted mirror repeats its news for as long as it runs, which must not undo a later release.</summary>
    /// <param name="present">Null if the name has no record.</param>
    /// <param name="roundTime">When the promoted copy was taken, by the clock of the cluster that has the record.</param>
    public static bool TakesMove(MoveRecord? present, long roundTime) =>
        present is null || (present is Released released && released.At < roundTime);

    /// <returns>Null if it is no record; any program can write there.</returns>
    public static MoveRecord? Read(ReadOnlyMemory<byte> section)
    {
        if (section.IsEmpty)
            return null;
        try
        {
            var from = new WireReader(section);
            if (!from.Bool())
                return new Released(from.I64());

            // The name reaches logs and terminals.
            var mirror = from.Text();
            return HostNames.IsNodeName(mirror) ? new Moved(mirror, from.Guid()) : null;
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    public byte[] ToSection()
    {
        var to = new WireWriter();
        to.Bool(this is Moved);
        if (this is Moved moved)
        {
            to.Text(moved.Mirror);
            to.Guid(moved.Target);
        }
        else
        {
            to.I64(((Released)this).At);
        }

        return to.ToArray();
    }

    /// <summary>The cluster refuses writes to the name.</summary>
    /// <param name="Target">The cluster that goes on with it.</param>
    public sealed record Moved(string Mirror, Guid Target) : MoveRecord
    {
        public string RefusalOf(CheckpointName name) =>
            $"{RefusalPrefix} the mirror {Mirror} was promoted, so this site takes no write to {name} "
            + "until a promotion back or 'checkpoint mirror forget'";
    }

    /// <summary>The cluster takes writes to the name again.</summary>
    /// <param name="At">Nanoseconds since 1970 UTC, by the clock of the cluster.</param>
    public sealed record Released(long At) : MoveRecord;
}
