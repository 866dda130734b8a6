namespace Checkpoint.Protocol;

/// <summary>A small idle replica, as of the sequence that the view's START has for it.</summary>
/// <param name="NoteTerm">As in <see cref="LogBody.Noted"/>.</param>
/// <param name="Content">The table's only piece. Empty for a host that is full already.</param>
public readonly record struct IdleCopy(IncarnationId Incarnation, long NoteTerm, EntityNote? Note, ReadOnlyMemory<byte> Content)
{
    internal const int MinBytes = 16 + 8 + 1 + 4;

    private const int OpenerBytes = 64;

    /// <summary>An estimate.</summary>
    public long WireBytes => MinBytes + Content.Length + (Note is null ? 0 : 12 + (Note.Openers.Count * OpenerBytes));

    internal static void Write(WireWriter to, IdleCopy copy)
    {
        to.Incarnation(copy.Incarnation);
        to.I64(copy.NoteTerm);
        EntityNote.Write(to, copy.Note);
        to.Data(copy.Content);
    }

    internal static IdleCopy Read(ref WireReader from) => new(from.Incarnation(), from.I64(), EntityNote.Read(ref from), from.Bytes());
}
