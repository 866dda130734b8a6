namespace Checkpoint.Protocol;

/// <summary>
/// The bytes of a <see cref="ContentOp"/> (docs/WIRE.md, "Content"). What is read refers to the message's buffer, which therefore
/// belongs to the op from then on; section ids are copied.
/// </summary>
public static class ContentOpCodec
{
    private const byte CreateSection = 1;
    private const byte DeleteSection = 2;
    private const byte ExpireSections = 3;
    private const byte SetExpiration = 4;
    private const byte WriteVector = 5;
    private const byte Overwrite = 6;
    private const byte Corrupt = 7;
    private const byte CreateEphemeral = 8;
    private const byte DeleteEphemeral = 9;
    private const byte Set = 10;
    private const byte IfUnchanged = 11;
    private const byte Transaction = 12;
    private const byte Patch = 13;
    private const byte PublishingTransaction = 14;
    private const byte SlowTransaction = 15;
    private const byte TruncatingPatch = 16;
    private const byte BookkeepingTransaction = 17;
    private const byte AnnouncingTransaction = 18;
    private const byte FlushingTransaction = 19;

    /// <summary>An id's length, an offset, a data length.</summary>
    private const int WriteElementSizeMinBytes = 2 + 8 + 4;

    private const int IdSizeMinBytes = 2;

    private const int ConditionSizeMinBytes = IdSizeMinBytes + 8;

    /// <summary>About how many bytes <see cref="Write"/> writes: data and ids are counted exactly.</summary>
    public static long SizeHint(ContentOp op) => op switch
    {
        ContentOp.Write write => ((long)WriteElementSizeMinBytes * write.Elements.Count) + write.IdBytes + write.DataBytes,
        ContentOp.Overwrite overwrite => (long)overwrite.Id.Length + overwrite.Data.Length,
        ContentOp.CreateSection create => (long)create.Id.Length + create.Data.Length,
        ContentOp.Transaction all => all.Conditions.Sum(condition => (long)ConditionSizeMinBytes + condition.Id.Length)
            + all.Changes.Sum(change => 1 + WriteElementSizeMinBytes + SectionTag.SizeBytes + SizeHint(change)) + all.MessageBytes
            + all.Bookkeeping.Sum(id => (long)IdSizeMinBytes + id.Length) + (all.Events?.Length ?? 0),
        ContentOp.Patch patch => patch.Id.Length + ((long)WriteElementSizeMinBytes * patch.Elements.Count) + patch.DataBytes,
        ContentOp.DeleteSection delete => delete.Id.Length,
        ContentOp.SetExpiration set => set.Id.Length,
        ContentOp.Corrupt corrupt => corrupt.Id.Length,
        ContentOp.IfUnchanged conditional => SizeHint(conditional.Change),
        ContentOp.ExpireSections expire => expire.Ids.Sum(id => 2L + id.Length),
        ContentOp.DeleteEphemeral owned => owned.Ids.Sum(id => 2L + id.Length),
    };

    /// <summary>
    /// Elements of one vector, written or read. A message is decoded in one step: with four million elements that step, on each host, starved the
    /// heartbeats and the ordering host was left out; this many take a fraction of the detection time.
    /// </summary>
    public const int ElementsMax = 262_144;

    /// <summary>Why no link between hosts would take the change as one update, with limit and value; or null.</summary>
    public static string? TooBig(ContentOp op) => op is ContentOp.Write write && write.Elements.Count > ElementsMax
        ? $"the vector has {write.Elements.Count} elements, and one vector at most {ElementsMax}"
        : SizeHint(op) is var size && size > LinkCodec.UpdateMaxBytes
            ? $"the update has {size} bytes, and one update at most {LinkCodec.UpdateMaxBytes}"
            : null;

    /// <exception cref="InvalidOperationException">A kind of change that has no bytes yet.</exception>
    public static void Write(WireWriter writer, ContentOp op)
    {
        switch (op)
        {
            case ContentOp.CreateSection create:
                writer.U8(create.Owner is null ? CreateSection : CreateEphemeral);
                WriteCreate(writer, create);
                if (create.Owner is not null)
                    writer.Owner(create.Owner);
                break;
            case ContentOp.Transaction { Events: { } events } announcing:
                writer.U8(announcing.DeletesAll ? FlushingTransaction : AnnouncingTransaction);
                WriteMarkedTransaction(writer, announcing);
                writer.Bytes(events);
                break;
            case ContentOp.Transaction { Bookkeeping.Count: > 0 } marked:
                writer.U8(BookkeepingTransaction);
                WriteMarkedTransaction(writer, marked);
                break;
            case ContentOp.Transaction { RetryTime: > 0 } slow:
                writer.U8(SlowTransaction);
                WriteSlowTransaction(writer, slow);
                break;
            case ContentOp.Transaction transaction:
                writer.U8(transaction.Messages.Count == 0 ? Transaction : PublishingTransaction);
                WriteTransaction(writer, transaction);
                if (transaction.Messages.Count > 0)
                    writer.List(transaction.Messages, WriteMessage);
                break;
            case ContentOp.Patch patch:
                writer.U8(patch.TruncatedSize is null ? Patch : TruncatingPatch);
                writer.Section(patch.Id);
                writer.I64(patch.ExpirationTime);
                writer.List(patch.Elements, static (writer, element) =>
                {
                    writer.I64(element.Offset);
                    writer.Data(element.Data);
                });
                if (patch.TruncatedSize is { } size)
                    writer.I64(size);
                break;
            case ContentOp.DeleteSection delete:
                writer.U8(DeleteSection);
                writer.Section(delete.Id);
                break;
            case ContentOp.ExpireSections expire:
                writer.U8(ExpireSections);
                writer.I64(expire.Time);
                writer.List(expire.Ids, static (writer, id) => writer.Section(id));
                break;
            case ContentOp.DeleteEphemeral owned:
                writer.U8(DeleteEphemeral);
                writer.Session(owned.Session);
                writer.List(owned.Ids, static (writer, id) => writer.Section(id));
                break;
            case ContentOp.SetExpiration set:
                writer.U8(SetExpiration);
                writer.Section(set.Id);
                writer.I64(set.ExpirationTime);
                break;
            case ContentOp.Write write:
                writer.U8(WriteVector);
                writer.I32(write.Elements.Count);
                foreach (var element in write.Elements)
                    WriteElement(writer, element);
                break;
            case ContentOp.Set set:
                writer.U8(Set);
                writer.Section(set.Id);
                writer.I64(set.ExpirationTime);
                writer.Data(set.Data);
                break;
            case ContentOp.IfUnchanged conditional:
                writer.U8(IfUnchanged);
                writer.I64(conditional.Sequence);
                Write(writer, conditional.Change);
                break;
            case ContentOp.Overwrite overwrite:
                writer.U8(Overwrite);
                writer.Section(overwrite.Id);
                writer.Data(overwrite.Data);
                break;
            case ContentOp.Corrupt corrupt:
                writer.U8(Corrupt);
                writer.Section(corrupt.Id);
                break;
            default:
                throw new InvalidOperationException($"No bytes are defined for {op.GetType().Name}.");
        }
    }

    /// <exception cref="WireFormatException">Not such a message.</exception>
    public static ContentOp Read(ref WireReader reader) => reader.U8() switch
    {
        IfUnchanged => new ContentOp.IfUnchanged(reader.I64(), ReadPlain(reader.U8(), ref reader)),
        Transaction => ReadTransaction(ref reader),
        PublishingTransaction => ReadTransaction(ref reader) with { Messages = ReadMessages(ref reader) },
        SlowTransaction => ReadSlowTransaction(ref reader),
        BookkeepingTransaction => ReadMarkedTransaction(ref reader),
        AnnouncingTransaction => ReadMarkedTransaction(ref reader) with { Events = reader.Bytes().ToArray() },
        FlushingTransaction => ReadMarkedTransaction(ref reader) with { Events = reader.Bytes().ToArray(), DeletesAll = true },
        var kind => ReadPlain(kind, ref reader),
    };

    private static ContentOp ReadPlain(byte kind, ref WireReader reader) => kind switch
    {
        CreateSection => ReadCreate(ref reader),
        DeleteSection => new ContentOp.DeleteSection(reader.Section()),
        CreateEphemeral => ReadCreate(ref reader) with { Owner = reader.Owner() },
        ExpireSections => ReadExpire(ref reader),
        DeleteEphemeral => new ContentOp.DeleteEphemeral(reader.Session(), ReadIds(ref reader)),
        SetExpiration => new ContentOp.SetExpiration(reader.Section(), reader.I64()),
        WriteVector => ReadWrite(ref reader),
        Overwrite => new ContentOp.Overwrite(reader.Section(), reader.Bytes()),
        Corrupt => new ContentOp.Corrupt(reader.Section()),
        Set => ReadSet(ref reader),
        Patch => ReadPatch(ref reader),
        TruncatingPatch => ReadPatch(ref reader) with { TruncatedSize = reader.I64() },
        var other => throw new WireFormatException($"content change of kind {other}"),
    };

    private static void WriteTransaction(WireWriter writer, ContentOp.Transaction transaction)
    {
        writer.List(transaction.Conditions, static (writer, condition) =>
        {
            writer.Section(condition.Id);
            writer.I64(condition.Sequence);
        });
        writer.List(transaction.Changes, static (writer, change) =>
        {
            Write(writer, change);
            ((change as ContentOp.CreateSection)?.Tag ?? (change as ContentOp.Overwrite)?.Tag)?.Write(writer);
        });
        writer.Bool(transaction.NeedsLink);
        writer.Bool(transaction.AsksPriority);
    }

    private static ContentOp.Transaction ReadTransaction(ref WireReader reader)
    {
        var conditions = reader.List(ConditionSizeMinBytes, static (ref reader) => new SectionCondition(reader.Section(), reader.I64()));
        var changes = reader.List(1 + IdSizeMinBytes, static (ref reader) => ReadPlain(reader.U8(), ref reader) switch
        {
            ContentOp.CreateSection create => create with { Tag = SectionTag.Read(ref reader) },
            ContentOp.Overwrite overwrite => overwrite with { Tag = SectionTag.Read(ref reader) },
            var other => other,
        });
        return new(conditions, changes) { NeedsLink = reader.Bool(), AsksPriority = reader.Bool() };
    }

    private static void WriteSlowTransaction(WireWriter writer, ContentOp.Transaction transaction)
    {
        WriteTransaction(writer, transaction);
        writer.List(transaction.Messages, WriteMessage);
        writer.I64(transaction.RetryTime);
    }

    private static ContentOp.Transaction ReadSlowTransaction(ref WireReader reader) =>
        ReadTransaction(ref reader) with { Messages = ReadMessages(ref reader), RetryTime = reader.I64() };

    private static void WriteMarkedTransaction(WireWriter writer, ContentOp.Transaction transaction)
    {
        WriteSlowTransaction(writer, transaction);
        writer.List(transaction.Bookkeeping, static (writer, id) => writer.Section(id));
    }

    private static ContentOp.Transaction ReadMarkedTransaction(ref WireReader reader) =>
        ReadSlowTransaction(ref reader) with { Bookkeeping = ReadIds(ref reader) };

    private static IReadOnlyList<ChannelMessage> ReadMessages(ref WireReader reader) =>
        reader.List(2 * sizeof(uint), static (ref reader) => new ChannelMessage(reader.Bytes(), reader.Bytes()));

    private static void WriteMessage(WireWriter writer, ChannelMessage message)
    {
        writer.Bytes(message.Channel.Span);
        writer.Data(message.Payload);
    }

    private static ContentOp.Patch ReadPatch(ref WireReader reader)
    {
        var id = reader.Section();
        var time = reader.I64();
        var elements = new WriteElement[reader.Count(sizeof(long) + sizeof(uint))];
        for (var index = 0; index < elements.Length; index++)
            elements[index] = new(id, reader.I64(), reader.Bytes());
        return new(id, time, elements);
    }

    private static void WriteCreate(WireWriter writer, ContentOp.CreateSection create)
    {
        writer.Section(create.Id);
        writer.I64(create.ExpirationTime);
        writer.Data(create.Data);
    }

    private static ContentOp.CreateSection ReadCreate(ref WireReader reader) => new(reader.Section(), reader.I64(), reader.Bytes());

    private static void WriteElement(WireWriter writer, WriteElement element)
    {
        writer.Section(element.Id);
        writer.I64(element.Offset);
        writer.Data(element.Data);
    }

    private static ContentOp.ExpireSections ReadExpire(ref WireReader reader)
    {
        var time = reader.I64();
        return new(ReadIds(ref reader), time);
    }

    private static ContentOp.Set ReadSet(ref WireReader reader)
    {
        var (id, time) = (reader.Section(), reader.I64());
        return new(id, reader.Bytes(), time);
    }

    private static IReadOnlyList<SectionId> ReadIds(ref WireReader reader) => reader.List(IdSizeMinBytes, static (ref reader) => reader.Section());

    private static ContentOp.Write ReadWrite(ref WireReader reader)
    {
        var elements = new WriteElement[reader.Count(WriteElementSizeMinBytes)];
        for (var index = 0; index < elements.Length; index++)
            elements[index] = new(reader.Section(), reader.I64(), reader.Bytes());
        return new(elements);
    }
}
