using Checkpoint.Protocol;
using static Checkpoint.Protocol.HostMessage;

namespace Checkpoint.Tests.Protocol.Replication;

/// <summary>One message of every kind, body, op and result that hosts say to each other.</summary>
internal static class HostMessageSamples
{
    private static readonly HostId A = new("10.0.0.1:4711", 11);
    private static readonly HostId B = new("10.0.0.2:4711", -12);
    private static readonly IncarnationId One = new(new Guid(1, 2, 3, [1, 2, 3, 4, 5, 6, 7, 8]));
    private static readonly IncarnationId Two = new(new Guid(2, 2, 3, [1, 2, 3, 4, 5, 6, 7, 8]));
    private static readonly SessionId Session = new(new Guid(9, 9, 9, [9, 9, 9, 9, 9, 9, 9, 9]));

    private static readonly CreationAttributes Attributes =
        new(CreationFlags.WriteActiveReplica | CreationFlags.Collocated, 1_000, AisTime.End, 10, 100, 16);

    private static readonly IncarnationState State =
        new(One, new CheckpointName("safCkpt=counts"), Attributes, 1_700, AisTime.End, false, A, B, [A, B]);

    private static readonly IncarnationState Bare = State with { Incarnation = Two, Unlinked = true, Active = null, Replicas = [] };

    private static readonly StoreMetadata Store = new(One.Value, "node1", 6, 4, ReplacesDamaged: true);

    private static readonly RequiredStore RequiredStore = new(One.Value, "node1", A, 7, 6);

    private static readonly EntityNote Note = new(60, [new(B, Session, 2, OpenFlags.Read)]);

    public static IEnumerable<(string Name, HostMessage Message)> All() =>
        [.. Views(), .. Updates(), .. Bodies(), .. Ops(), .. Requests(), .. Queries(), .. Answers(), .. Controls()];

    private static IEnumerable<(string, HostMessage)> Views() =>
    [
        ("beat", new Beat(7, 100, true, false, true, [A, B], [B], 1L << 40, true, 99) { LacksShard = true }),
        ("beat-ack", new BeatAck(7, 100, 1_700)),
        ("row", new Row(7, new View(7, [A, B], [1, 7], [A], [], A)
        {
            Cluster = new Guid("00112233-4455-6677-8899-aabbccddeeff"),
            Protocol = 4,
        })),
        ("beat-store", new Beat(7, 100, true, false, true, [], [], 0, false, 0) { Store = Store, IsStoreFailing = true }),
        ("row-keepers", new Row(
            7, new View(7, [A], [7], [], [], A) { Cluster = Two.Value, RequiredStores = [RequiredStore], Protocol = 4 })),
        ("recover-offer", new Recover(7, IdleForm.Summaries) { WantsInventory = true }),
        ("v5-logs", new Logs(7, [], []) { LeasesLeft = 550 }),
        ("v6-gossip-verdict", new GossipVerdict(7, B)),
        ("v8-health", new Health(7, [0, 300_000], [B], IsStoreBehind: true)),
        ("v8-slow-verdict", new SlowVerdict(7, "why")),
        ("v8-echo", new Echo(0, 5, new byte[] { 1, 2 })),
        ("v8-echo-answer", new EchoAnswer(7, 5, 300_000, IsNeeded: true, new byte[] { 1, 2 })),
        ("v8-on-probation", new OnProbation(0, "why")),
        ("v9-limit-reached", new LimitReached(7, One, new(MaxSections: 5))),
        ("v9-credentials", new Credentials(7, 1_000, 2_000, 3)),
        ("v11-change-of-a-leader", new Change(7, One, 3, 21, Session, 44, 2, 9_000, default, new ContentOp.DeleteSection(new("a")))
        {
            Window = new(43, 40),
            Term = new(new("job"), 7),
            WantsSequence = true,
        }),
        ("v11-change-answer", new ChangeAnswer(7, 21, false, ContentResult.Ok) { Sequence = 12 }),
        ("v12-change-answer", new ChangeAnswer(7, 21, false, new(AisStatus.Access, "r") { Cause = RefusalCause.TermEnded })
        {
            StatesCause = true,
        }),
        ("v12-query-answer", new QueryAnswer(7, 21, false, new QueryResult.Refused(AisStatus.Busy, "r")) { StatesCause = true }),
        ("v12-control-answer", new ControlAnswer(7, 21, false, AisStatus.NoMemory, "r")
        {
            Cause = RefusalCause.MemoryFull,
            StatesCause = true,
        }),
        ("v9-change", new Change(7, One, 3, 21, Session, 44, 2, 9_000, default, new ContentOp.DeleteSection(new("a"))) { Window = new(43, 40) }),
        ("v9-raised-state", new FillStart(7, One, 3, 2, 13, State with { Level = SaveLevel.Fsync, Raised = new(5, 6, 7, 8) }, [A, B], false)),
        ("v6-member-offer", new MemberOffer(7, new([3, 4], [new(1, new("a", "", 2), 3, B, 0, 3), new(5, new("r", "::", 2), 3, null, 9, 3, 4)]), 3)),
        ("v6-member-report", new MemberReport(7, 4, 3, [new(9, new("r", "::", 2))])),
        ("v5-change", new Change(7, One, 3, 21, Session, 44, 2, 9_000, default, new ContentOp.Transaction([new(new("a"), 5)], []) { NeedsLink = true })),
        ("v7-change", new Change(7, One, 3, 21, Session, 44, 2, 9_000, PastExpiration.IsForEverAtCreate, new ContentOp.CreateSection(new("a"), 5, default))
        {
            NeedsNoActive = true,
        }),
        ("v6-change", new Change(7, One, 3, 21, Session, 44, 2, 9_000, default, new ContentOp.Patch(new("a"), 5, [new(new("a"), 4096, new byte[] { 7 })]))),
        ("logs-offer", new Logs(7, [], []) { IsWhole = true, Inventory = new(Store, [new(State with { Level = SaveLevel.Fsync, RestoredAt = 1_800 }, 12, 5)]) }),
        ("start-recovering", new Start(7, [], []) { Missing = [RequiredStore] }),
        ("recover", new Recover(7, IdleForm.NarrowedDigest) { Named = [Two] }),
        ("logs", new Logs(7, [new LogSummary(State, true, 5, 4, false, true), new LogSummary(Bare, false, 9, 9, true, false)], [Two]) { Form = IdleForm.List, Digest = 3, Idle = [new(Two, 6)] }),
        ("start", new Start(7, [new StartItem(State, A, 5, B, [new FullHost(A, 5), new FullHost(B, 4)])], [Two]) { DigestHosts = 3, Idle = [new(Two, 6, 1, 0, true)], States = [Bare] }),
    ];

    private static IEnumerable<(string, HostMessage)> Updates() =>
    [
        ("append-mark", new Append(7, One, 3, 12, [])),
        ("v7-awaits-commit", new AwaitsCommit(7, One, 13)),
        ("ack", new Ack(7, One, 3, 13, 12, true, true)),
        ("fetch", new Fetch(7, One, 4)),
        ("fetched", new Fetched(7, One, [new LogEntry(4, 6, 50, new LogBody.Unlinked())])),
        ("handed-over", new HandedOver(7, One, 14, B, true)),
        ("handed-over-ack", new HandedOverAck(7, One, 14)),
        ("drop", new Drop(7, One)),
        ("drop-ack", new DropAck(7, One)),
        ("save", new Save(7, One, 12)),
        ("saved", new Saved(7, One, 12, IsDeferred: true)),
        ("fill-start", new FillStart(7, One, 3, 2, 13, State, [A, B], true) { NoteTerm = 4, Note = Note }),
        ("idle-copies", new IdleSnapshots(7, 2, [new(One, 5, new(60, []), new byte[] { 1, 2, 3 }), new(One, 0, null, default)])),
        ("idle-copies-ack", new IdleSnapshotsAck(7, 2)),
        ("fill-piece", new FillPiece(7, One, 2, 4, true, new byte[] { 1, 2, 3 })),
        ("fill-ack", new FillAck(7, One, 2, 5, true)),
    ];

    private static IEnumerable<(string, HostMessage)> Bodies() =>
        new (string Name, LogBody Body)[]
        {
            ("created", new LogBody.Created(State)),
            ("retention", new LogBody.Retention(60)),
            ("unlinked", new LogBody.Unlinked()),
            ("replica-added", new LogBody.ReplicaAdded(B)),
            ("full", new LogBody.Full(B)),
            ("hand-over", new LogBody.HandOver(B, true)),
            ("noted", new LogBody.Noted(4, Note)),
            ("compare", new LogBody.Compare(B, 21)),
            ("deleted", new LogBody.Deleted()),
            ("v5-remote-active", new LogBody.RemoteActive()),
            ("v9-raised", new LogBody.Raised(new(5, 6, 7, 8))),
        }.Select(body => ($"append-{body.Name}", (HostMessage)new Append(7, One, 3, 12, [new LogEntry(13, 7, 1_701, body.Body)])));

    private static IEnumerable<(string, HostMessage)> Ops() =>
        new (string Name, ContentOp Op)[]
        {
            ("create-section", new ContentOp.CreateSection(new SectionId("a"), AisTime.End, new byte[] { 1 })),
            ("delete-section", new ContentOp.DeleteSection(new SectionId("a"))),
            ("expire", new ContentOp.ExpireSections([new SectionId("a"), SectionId.Default], 5)),
            ("set-expiration", new ContentOp.SetExpiration(new SectionId("a"), 5)),
            ("write", new ContentOp.Write([new WriteElement(new SectionId("a"), 3, new byte[] { 1, 2 }), new WriteElement(SectionId.Default, 0, default)])),
            ("overwrite", new ContentOp.Overwrite(SectionId.Default, new byte[] { 1, 2 })),
            ("corrupt", new ContentOp.Corrupt(new SectionId("a"))),
            ("create-ephemeral", new ContentOp.CreateSection(new SectionId("a"), AisTime.End, new byte[] { 1 }) { Owner = new SectionOwner(Session, B, 7, 13) }),
            ("delete-ephemeral", new ContentOp.DeleteEphemeral(Session, [new SectionId("a")])),
            ("set", new ContentOp.Set(new SectionId("a"), new byte[] { 1 }, 5)),
        }.Select(op => ($"append-{op.Name}", (HostMessage)new Append(
            7, One, 3, 12, [new LogEntry(13, 7, 1_701, new LogBody.Content(op.Op, Session, 2, 44))])));

    private static IEnumerable<(string, HostMessage)> Requests() =>
    [
        ("change-if-unchanged", new Change(
            7, One, 3, 21, Session, 44, 2, 9_000, default, new ContentOp.IfUnchanged(12, new ContentOp.Set(new SectionId("a"), new byte[] { 7 }, ContentOp.Set.Kept)))),
        ("change", new Change(7, One, 3, 21, Session, 44, 2, 9_000, PastExpiration.IsRefusedAtSet, new ContentOp.Overwrite(new SectionId("a"), new byte[] { 7 }))),
        ("change-answer", new ChangeAnswer(7, 21, false, new ContentResult(AisStatus.Ok, null, -1, new SectionId("gen")))),
        ("change-answer-moved", new ChangeAnswer(7, 21, true, new ContentResult(AisStatus.TryAgain, "moved", 3))),
        ("inquire", new Inquire(7, [new ChangeKey(21, One, Session, 44)])),
        ("fates", new Fates(7, [new ChangeFate(21, Fate.Ordered), new ChangeFate(22, Fate.NotExecuted), new ChangeFate(23, Fate.Unknown)])),
        ("control-answer", new ControlAnswer(7, 21, false, AisStatus.NotExist, "no such replica")),
        ("letter", new Letter(0, "k", new byte[] { 21, 0, 0, 0, 0, 0, 0, 0 })),
    ];

    private static IEnumerable<(string, HostMessage)> Queries() =>
        new (string Name, QueryBody Body)[]
        {
            ("read", new QueryBody.Read([new ReadElement(new SectionId("a"), 0, ReadElement.Whole)])),
            ("describe", new QueryBody.Describe()),
            ("list", new QueryBody.List(SectionsChosen.GreaterOrEqual, 5)),
            ("describe-sections", new QueryBody.DescribeSections([new SectionId("a"), SectionId.Default])),
            ("synchronize", new QueryBody.Synchronize()),
            ("find-owner", new QueryBody.FindOwner(new SectionId("a"))),
            ("read-section", new QueryBody.ReadSection(new SectionId("a"), 28)),
            ("v5-lookup", new QueryBody.Lookup([new(new("a"), 0, 28)])),
            ("v5-scan", new QueryBody.Scan(7)),
        }.Select(query => ($"query-{query.Name}", (HostMessage)new Query(7, One, 21, 9_000, query.Body)));

    private static IEnumerable<(string, HostMessage)> Answers() =>
        new (string Name, QueryResult Result)[]
        {
            ("refused", new QueryResult.Refused(AisStatus.NotExist, "no section", 2)),
            ("read", new QueryResult.Read([new byte[] { 1, 2 }, default])),
            ("described", new QueryResult.Described(new CheckpointDescriptor(Attributes, 3, 300))),
            ("listed", new QueryResult.Listed([new SectionId("a")])),
            ("sections", new QueryResult.SectionsDescribed([new SectionDescriptor(new SectionId("a"), AisTime.End, 5, SectionState.Valid, 7), null])),
            ("synchronized", new QueryResult.Synchronized()),
            ("owner", new QueryResult.OwnerFound(new SectionOwner(Session, B, 7, 13))),
        }.Select(answer => ($"answer-{answer.Name}", (HostMessage)new QueryAnswer(7, 21, false, answer.Result)));

    private static IEnumerable<(string, HostMessage)> Controls() =>
        new (string Name, ControlBody Body)[]
        {
            ("create", new ControlBody.Create(State)),
            ("delete", new ControlBody.Delete()),
            ("retention", new ControlBody.SetRetention(60)),
            ("v9-raise", new ControlBody.Raise(new(5, 6, 7, 8))),
            ("unlinked", new ControlBody.MarkUnlinked()),
            ("set-active", new ControlBody.SetActive(B)),
            ("add-replica", new ControlBody.AddReplica(B)),
            ("remove-note", new ControlBody.SetNote(4, null)),
            ("compare", new ControlBody.Compare(B, 21)),
        }.Select(control => ($"control-{control.Name}", (HostMessage)new Control(7, One, 21, 9_000, control.Body)));
}
