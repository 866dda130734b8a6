using System.Text;

namespace Checkpoint.Protocol;

/// <summary>
/// What a promotion has selected, whether or not such checkpoints exist: one section of <see cref="Checkpoint"/>. Times are nanoseconds
/// since 1970 UTC, by the clock of the cluster that has the record.
/// </summary>
/// <param name="Peer">The other cluster of the promotion.</param>
/// <param name="Mirror">The one that has moved the names to that cluster; null if they are released.</param>
/// <param name="At">It orders the records of one peer. A move has taken the checkpoints along that existed then.</param>
internal sealed record MoveRecord(Guid Peer, NamePattern Names, string? Mirror, long At)
{
    /// <summary>A refusal begins with these words. The C library of 0.10 prints a reason of ACCESS only if it has them.</summary>
    public const string RefusalPrefix = "moved to another site:";

    private const int SectionBytesMax = 512;
    private const int PeerBytes = 16;

    /// <summary>It belongs to the service.</summary>
    public static readonly CheckpointName Checkpoint = new("safCkpt=checkpoint-moved");

    public static readonly CreationAttributes Attributes =
        new(CreationFlags.WriteAllReplicas, 0, AisTime.End, int.MaxValue, SectionBytesMax, SectionId.LengthMaxBytes);

    /// <summary>When an operator has forgotten the mirror; 0 if none has.</summary>
    public long ForgottenAt { get; init; }

    public long ChangedAt => Math.Max(At, ForgottenAt);

    public SectionId Section => new((byte[])[.. Peer.ToByteArray(), .. Encoding.Latin1.GetBytes(Names.Text)]);

    public static NamePattern NamesOf(SectionId id) => NamePattern.Of(id.Bytes.Span[Math.Min(PeerBytes, id.Bytes.Length)..]);

    /// <returns>Null if it is no record; any program can write there.</returns>
    public static MoveRecord? Read(SectionId id, ReadOnlyMemory<byte> section)
    {
        if (section.IsEmpty || id.Bytes.Length <= PeerBytes)
            return null;
        try
        {
            var from = new WireReader(section);
            var mirror = from.Bool() ? from.Text() : null;

            // The name reaches logs and terminals.
            return mirror is null || HostNames.IsNodeName(mirror)
                ? new(new Guid(id.Bytes.Span[..PeerBytes]), NamesOf(id), mirror, from.I64()) { ForgottenAt = from.I64() }
                : null;
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    public byte[] ToSection()
    {
        var to = new WireWriter();
        to.Bool(Mirror is not null);
        if (Mirror is not null)
            to.Text(Mirror);
        to.I64(At);
        to.I64(ForgottenAt);
        return to.ToArray();
    }

    /// <summary>A promoted mirror repeats its news for as long as it runs, which must not undo a later release.</summary>
    /// <param name="present">What its section has.</param>
    public bool Replaces(MoveRecord? present) => present is null || present.ChangedAt < ChangedAt;

    /// <summary>It keeps its place in the order, so that the later moves of other mirrors stay.</summary>
    public MoveRecord Forgotten(long now) => this with { Mirror = null, ForgottenAt = now };

    public string RefusalOf(CheckpointName name) =>
        $"{RefusalPrefix} the mirror {Mirror} was promoted, so this site takes no write to {name} "
        + "until a promotion back or 'checkpoint mirror forget'";
}
