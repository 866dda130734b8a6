namespace Checkpoint.Protocol;

/// <summary>Bytes of a <see cref="ControlBody"/>: one byte of type, then the fields.</summary>
internal static class ControlCodec
{
    private const byte CreateTag = 1;
    private const byte DeleteTag = 2;
    private const byte SetRetentionTag = 3;
    private const byte MarkUnlinkedTag = 4;
    private const byte SetActiveTag = 5;
    private const byte AddReplicaTag = 6;
    private const byte SetNoteTag = 7;
    private const byte CompareTag = 8;
    private const byte RaiseTag = 9;

    public static void Write(WireWriter to, ControlBody body)
    {
        switch (body)
        {
            case ControlBody.Create create:
                to.U8(CreateTag);
                to.State(create.State);
                break;
            case ControlBody.Delete:
                to.U8(DeleteTag);
                break;
            case ControlBody.SetRetention retention:
                to.U8(SetRetentionTag);
                to.I64(retention.Duration);
                break;
            case ControlBody.Raise raise:
                to.U8(RaiseTag);
                to.Limits(raise.Limits);
                break;
            case ControlBody.MarkUnlinked:
                to.U8(MarkUnlinkedTag);
                break;
            case ControlBody.SetActive active:
                to.U8(SetActiveTag);
                to.Host(active.To);
                break;
            case ControlBody.AddReplica replica:
                to.U8(AddReplicaTag);
                to.Host(replica.Host);
                break;
            case ControlBody.SetNote note:
                to.U8(SetNoteTag);
                to.I64(note.Term);
                EntityNote.Write(to, note.Note);
                break;
            case ControlBody.Compare compare:
                to.U8(CompareTag);
                to.Host(compare.Asker);
                to.U64(compare.Number);
                break;
            default:
                throw new InvalidOperationException($"no bytes for {body.GetType().Name}");
        }
    }

    public static ControlBody Read(ref WireReader from)
    {
        var tag = from.U8();
        return tag switch
        {
            CreateTag => new ControlBody.Create(from.State()),
            DeleteTag => new ControlBody.Delete(),
            SetRetentionTag => new ControlBody.SetRetention(from.I64()),
            RaiseTag => new ControlBody.Raise(from.Limits()),
            MarkUnlinkedTag => new ControlBody.MarkUnlinked(),
            SetActiveTag => new ControlBody.SetActive(from.Host()),
            AddReplicaTag => new ControlBody.AddReplica(from.Host()),
            SetNoteTag => new ControlBody.SetNote(from.I64(), EntityNote.Read(ref from)),
            CompareTag => new ControlBody.Compare(from.Host(), from.U64()),
            _ => throw new WireFormatException($"{tag} is no change of existence"),
        };
    }
}
