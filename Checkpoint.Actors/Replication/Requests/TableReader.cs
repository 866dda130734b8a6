using Checkpoint.Actors.Content;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>One state of a replica, as a query asks for it.</summary>
internal static class TableReader
{
    /// <summary>A look-up may take the work of so many steps: in slices it would have to wait for a large update, which the longest section's must not.</summary>
    private const int LookUpSteps = 8;

    /// <summary>Data for every profile, without a look at its rules: a valid section, and a buffer and a range that none of them refuses.</summary>
    public static bool IsPlain(ReadRequest.Element element, SectionOutline section, CreationAttributes attributes)
    {
        var range = element.Range;
        if (section.IsCorrupted || range.Offset > (ulong)section.Size)
            return false;
        return element.Size == ReadElement.Whole || (!range.IsEmpty && range.IsWithin(attributes.MaxSectionSize));
    }

    /// <summary>Must a read of the head wait until what is pending is applied? It is too much to be made for a read.</summary>
    public static bool NeedsMark(QueryBody body, PendingSections pending) =>
        body is QueryBody.Lookup or QueryBody.Scan || (body is QueryBody.Read read ? pending.NeedsMark(read.Elements) : pending.IsOpaque);

    /// <param name="pending">Null: the stable state. Else the head.</param>
    /// <param name="room">Where the bytes of the answer are reserved; null: nowhere.</param>
    /// <returns>The result, or when it is too much for one step what makes it in slices.</returns>
    public static (QueryResult? Result, IQuerySteps? Steps) Begin(QueryBody body, Replica replica, PendingSections? pending, Reservation? room)
    {
        var table = replica.Table!;
        room?.Release(); // Of an attempt that came to nothing.
        switch (body)
        {
            case QueryBody.Lookup or QueryBody.Scan when replica.State.Unlinked:
                return (new QueryResult.Refused(AisStatus.BadOperation, $"{replica.Name} is unlinked"), null);
            case QueryBody.Read all when HasFacts(all) && room?.TryReserve((long)all.Elements.Count * FactsBytesOf(all)) == false:
                return (new QueryResult.Refused(AisStatus.NoMemory, room.Refused), null);
            case QueryBody.Scan scan:
                return (Reserved(SectionScan.Step(table, scan.Cursor), room), null);
            case ReplicaAgentProtocol.ScanLocal scan:
                return (Reserved(SectionScan.Steps(table, scan.Cursor, replica.StepWorkMax), room), null);
            case ReplicaAgentProtocol.LoadLocal load:
                return (Reserved(SectionScan.Steps(table, load.Cursor, replica.StepWorkMax, load.After), room), null);
            case QueryBody.Read read:
                return Begin(read, table, pending, replica.StepWorkMax, room);
            case ReplicaAgentProtocol.CatchUp:
                return (new ReplicaAgentProtocol.CaughtUp(replica.State.Unlinked), null);
            case QueryBody.Describe:
                return (new QueryResult.Described(new CheckpointDescriptor(
                    replica.State.PresentAttributes with { RetentionDuration = replica.State.RetentionDuration },
                    pending?.Count ?? table.Count,
                    pending?.BytesUsed ?? table.BytesUsed)), null);
            case QueryBody.List list:
                var lister = new SectionLister(table, list.Chosen, list.Time, pending);
                if (lister.BytesMax > (room is null && list.Chosen == SectionsChosen.Any ? LinkCodec.UpdateMaxBytes : Array.MaxLength / 2))
                    return (new QueryResult.Refused(AisStatus.NoResources, $"the section ids have {lister.BytesMax} bytes, which is too much for one answer"), null);
                if (room?.TryReserve(lister.BytesMax) == false)
                    return (new QueryResult.Refused(AisStatus.NoResources, room.Refused), null);
                return lister.Work > replica.StepWorkMax ? (null, lister) : Whole(lister);
            case QueryBody.DescribeSections describe:
                return (new QueryResult.SectionsDescribed([.. describe.Ids.Select(id => table.Describe(id, pending))]), null);
            case ReplicaAgentProtocol.TakeSnapshot:
                return replica.IsJournal
                    ? (new QueryResult.Refused(AisStatus.NotExist, "the journal is no checkpoint"), null)
                    : (new ReplicaAgentProtocol.SnapshotTaken(replica.State, table.Snapshot()), null);
            case QueryBody.FindOwner find:
                return (FindOwner(find.Id, pending is null ? table.Outline(find.Id) : pending.Outline(find.Id)), null);
            default:
                throw new InvalidOperationException($"No rule reads {body.GetType().Name}.");
        }
    }

    private static (QueryResult? Result, IQuerySteps? Steps) Begin(QueryBody.Read read, SectionTable table, PendingSections? pending, long workMax, Reservation? room)
    {
        var reader = new SectionReader(table, read.Elements, pending, room, withHead: read is QueryBody.ReadSection)
        {
            Facts = HasFacts(read) ? new() : null,
            LastUpdates = read is ReplicaAgentProtocol.LookupLocal ? new() : null,
        };
        if (ContentWork.Of(read.Elements.Count, 0) > workMax)
            return (null, reader);
        reader.LookUp(LookUpSteps * Math.Min(workMax, long.MaxValue / LookUpSteps));
        return reader.NeedsTable || reader.Bytes > workMax ? (null, reader) : Whole(reader);
    }

    private static int FactsBytesOf(QueryBody.Read read) =>
        SectionFacts.SizeBytes + (read is ReplicaAgentProtocol.LookupLocal ? sizeof(long) : 0);

    private static bool HasFacts(QueryBody.Read read) => read is QueryBody.Lookup or ReplicaAgentProtocol.LookupLocal;

    private static QueryResult Reserved(ReadOnlyMemory<byte> page, Reservation? room) =>
        room?.TryReserve(page.Length) == false ? new QueryResult.Refused(AisStatus.NoMemory, room.Refused) : new QueryResult.Read([page]);

    private static QueryResult FindOwner(SectionId id, SectionOutline? section) => section switch
    {
        null => new QueryResult.Refused(AisStatus.NotExist, $"section {id} does not exist") { Cause = RefusalCause.NamesSection },
        { Owner: { } owner } => new QueryResult.OwnerFound(owner),
        _ => new QueryResult.Refused(AisStatus.BadOperation, $"section {id} is not ephemeral") { Cause = RefusalCause.NamesSection },
    };

    private static (QueryResult? Result, IQuerySteps? Steps) Whole(IQuerySteps steps)
    {
        steps.Step(long.MaxValue);
        return (steps.Result, null);
    }
}
