namespace Checkpoint.Protocol;

/// <summary>A small idle replica, as of its sequence at the start of the view.</summary>
/// <param name="NoteTerm">As in <see cref="LogBody.Noted"/>.</param>
/// <param name="Content">The table's only chunk. Empty for a host that already has a full replica.</param>
public readonly record struct IdleSnapshot(IncarnationId Incarnation, long NoteTerm, EntityNote? Note, ReadOnlyMemory<byte> Content)
{
    internal const int MinBytes = 16 + 8 + 1 + 4;

    private const int OpenerBytes = 64;

    /// <summary>An estimate.</summary>
    public long WireBytes => MinBytes + Content.Length + (Note is null ? 0 : 12 + (Note.Openers.Count * OpenerBytes));

    internal static void Write(WireWriter to, IdleSnapshot snapshot)
    {
        to.Incarnation(snapshot.Incarnation);
        to.I64(snapshot.NoteTerm);
        EntityNote.Write(to, snapshot.Note);
        to.Data(snapshot.Content);
    }

    internal static IdleSnapshot Read(ref WireReader from) => new(from.Incarnation(), from.I64(), EntityNote.Read(ref from), from.Bytes());
}
