using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Protocol.Sessions;

/// <summary>One message of every kind, with every optional part once there and once not: what the golden bytes pin.</summary>
internal static class SessionSamples
{
    private static readonly CheckpointName Name = new("safCkpt=demo");
    private static readonly IncarnationId Incarnation = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"));
    private static readonly SessionId Session = new(new Guid("ffeeddcc-bbaa-9988-7766-554433221100"));
    private static readonly HostId Host = new("127.0.0.1:4711", 42);
    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 8192, 60_000_000_000, 8, 1024, 32);
    private static readonly SectionId Section = new("s1");
    private static readonly byte[] Bytes = [1, 2, 3, 0xFF];

    public static readonly IReadOnlyList<(string Name, IMessage Message)> All =
    [
        ("hello", new Hello(1, "demo[7]", AisVersion.B22, Profile.Strict)),
        ("hello-knows-others", new Hello(1, "demo[7]", AisVersion.B22, Profile.Strict, KnowsOtherHosts: true)),
        ("hello-relayed", new Hello(1, "demo[7]", AisVersion.B22, Profile.Strict) { Relay = new("r1", 5, IsControl: false) }),
        ("hello-member", new Hello(1, "demo[7]", AisVersion.B22, Profile.Strict) { Relay = new("r1", 5, IsControl: true) { Member = new(6) } }),
        ("program-ended", new ProgramEnded(new(Guid.Empty))),
        ("programs-moving", new ProgramsMoving()),
        ("view-hosts", new ViewHosts(Guid.Empty, ["a:1"])),
        ("welcome", new Welcome(1, Session, "node1", Host, 1_000_000_000, AisTime.End, 256, Profile.OpenSaf)),
        ("farewell", new Farewell(AisStatus.NoResources, "clients-max 512 reached")),
        ("heartbeat", new Heartbeat(9, false)),
        ("heartbeat-answer", new Heartbeat(9, true)),
        ("changed", new Changed(3, 77, [new(SectionChangeKind.Written, Section, 5, 6), new(SectionChangeKind.Deleted, default, 0, 0)])),
        ("gap", new Gap(3, 78)),
        ("change-credit", new ChangeCredit(3, 16)),
        ("call-traced", new CallTraced("Set", AisStatus.Timeout, 1_000_000_000, "4bf92f3577b34da6a3ce929d0e0e4736")),
        .. Numbered(Requests(), (id, command) => (Named("request", command), new Request(id, 5_000_000_000, command))),
        .. Numbered(Results(), (id, body) => (Named("answer", body), new Answer(id, AisStatus.Ok, Body: body))),
        ("answer-plain", new Answer(1, AisStatus.Ok)),
        ("answer-refused", new Answer(2, AisStatus.NotExist, "section s9 does not exist", 3)),
        ("changed-own", new Changed(3, 78, [new(SectionChangeKind.Written, Section, 5, 6)]) { IsOwn = true }),
        ("answer-page", new Answer(3, AisStatus.Ok, Body: new Data([LastPage()]))),
        ("request-commit", new Request(1, 5, new Commit(3, new ContentOp.DeleteSection(Section), null))),
        ("request-commit-term", new Request(2, 5, new Commit(3, new ContentOp.Transaction([], []), new(new("job"), 7)))),
        ("request-LookupLocal", new Request(3, 5, new LookupLocal(3, [new(Section, 0, ReadElement.Whole)]))),
        ("request-LoadLocal", new Request(4, 5, new LoadLocal(3, Cursor: 7, After: 9))),
        ("request-CatchUp", new Request(4, 5, new CatchUp(3))),
        ("answer-Committed", new Answer(1, AisStatus.Ok, Body: new Committed(12, Section))),
        ("answer-CatchUpTo", new Answer(4, AisStatus.Ok, Body: new CatchUpTo(12, IsUnlinked: true))),
        ("heartbeat-wants-causes", Heartbeat.WantsCauses),
        ("refusal", new Answer(2, AisStatus.NotExist, "r", 3) { Cause = RefusalCause.NoActiveReplica, StatesCause = true }),
    ];

    public static string Named(string kind, object message) => message switch
    {
        Request request => Named(kind, request.Command),
        Change change => $"{kind}-change-{change.Op.GetType().Name}",
        Open { Attributes: null } => $"{kind}-open-existing",
        ReadSection { Size: not ReadElement.Whole } => $"{kind}-ReadSection-beginning",
        TrackFrom { After: null } => $"{kind}-TrackFrom-now",
        Tracked { Missed: null } => $"{kind}-Tracked-unknown",
        Drain { IsForced: true } => $"{kind}-Drain-forced",
        NodeLoss { Last: null } => $"{kind}-NodeLoss-none",
        _ => $"{kind}-{message.GetType().Name}",
    };

    /// <summary>A null stands for a kind that was removed, so that later samples keep their ids and bytes.</summary>
    private static IEnumerable<(string, IMessage)> Numbered<T>(IEnumerable<T?> parts, Func<ulong, T, (string, IMessage)> sample)
        where T : class => parts.Index().Where(part => part.Item is not null).Select(part => sample((ulong)part.Index + 1, part.Item!));

    private static ReadOnlyMemory<byte> LastPage()
    {
        var page = new WireWriter();
        page.U32(0);
        page.Section(Section);
        new SectionFacts(11, AisTime.End, 4, default).Write(page);
        return page.Written;
    }

    private static IEnumerable<Command?> Requests() =>
    [
        new Open(Name, OpenFlags.Read | OpenFlags.Write | OpenFlags.Create, Attributes),
        new Open(Name, OpenFlags.Read, null),
        new Attach(Name, Incarnation, OpenFlags.Write),
        new Close(3),
        new Unlink(Name),
        new SetRetention(3, 1_000_000_000),
        new SetActiveReplica(3),
        new GetStatus(3),
        new Change(3, new ContentOp.CreateSection(Section, AisTime.End, Bytes)),
        new Change(3, new ContentOp.DeleteSection(Section)),
        new Change(3, new ContentOp.SetExpiration(Section, 1_700_000_000_000_000_000)),
        new Change(3, new ContentOp.Write([new(Section, 7, Bytes), new(default, 0, default)])),
        new Change(3, new ContentOp.Overwrite(Section, Bytes)),
        new Read(3, [new(Section, 0, ReadElement.Whole), new(default, 4, 16)]),
        new Synchronize(3),
        new IterationInitialize(3, SectionsChosen.GreaterOrEqual, 5),
        new IterationNext(4, 100),
        new IterationFinalize(4),
        new Track(3, true),
        new GetNodeStatus(),
        new ListCheckpoints(),
        new ShowCheckpoint(Name),
        new Drain("node2"),
        new InjectFault("stall", "500ms"),
        new GetNodeLimits(),
        new GetNodeClocks(),
        new GetNodeLinks(),
        new FindOwner(3, Section),
        new GetNodeMissing(),
        new DeclareDead([new HostId("ckpt-c:4711", 7)]),
        new GetTakeovers(),
        new ReadSection(3, Section, ReadElement.Whole),
        new Change(3, new ContentOp.Set(Section, Bytes, 1_700_000_000_000_000_000)),
        new Change(3, new ContentOp.IfUnchanged(12, new ContentOp.Set(Section, Bytes, ContentOp.Set.Kept))),
        new ReadSection(3, Section, 28),
        new GetActivity(),
        new TrackFrom(3, 12),
        new TrackFrom(3, null),
        new GetNodeLoss(),
        new Drain("node2", IsForced: true),
        new GetNodeAlarms(),
        new CompareReplicas(Incarnation),
        new GetNodeStore(Name),
        new GetMembers(7),
        new GetNodeHosts(),
        new Upgrade(IsForced: true),
        new ReadSnapshot(Incarnation, 2, Synchronizes: true),
        new Change(3, new ContentOp.Transaction([new(Section, 4)], [new ContentOp.CreateSection(Section, 5, Bytes) { Tag = new(1, 9) }])),
        new GetNodeRelays(),
        new Lookup(3, [new(Section, 0, 4)]),
        new Scan(3, 7),
        new ReadStale(Name, Section),
        null,
        new GetNodeRedis(),
        new CloseUnused(Name),
        new GetRedisRefusals(),
        new ListVersion3Checkpoints(),
        new GetNodeDelays(),
        new RaiseLimits(3, new(5, 6, 7, 8)),
        null,
        new MirrorProtocol.JoinMirror("far", Guid.AllBitsSet, Guid.Empty, 9, 5, "a", [6, 7]),
        new MirrorProtocol.GetMirrors(),
        new MirrorProtocol.PreparePromotion(),
        new MirrorProtocol.EndPromotion(),
        new TrackAndCompare(3),
        new ScanLocal(3, 0),
        new ReportMissedChanges(Name, MissedChangesCause.CheckpointLost),
        new MirrorProtocol.GetPreparation(),
        new MirrorProtocol.RecordMove(new(Guid.AllBitsSet, [new("n*")])),
        new MirrorProtocol.UndoMove(),
        new MirrorProtocol.BeginPromotion(new(Guid.AllBitsSet, null), [Session]),
        new MirrorProtocol.GetImporters(),
        new MirrorProtocol.GetWrites(Name),
        new MirrorProtocol.FindDeletions([new(Guid.AllBitsSet)]),
    ];

    private static IEnumerable<Result?> Results() =>
    [
        new Opened(3, Incarnation, Attributes),
        new Status(new CheckpointDescriptor(Attributes, 2, 1000)),
        new SectionCreated(Section),
        new Data([Bytes, default]),
        new IterationOpened(4),
        new Sections([new(Section, AisTime.End, 4, SectionState.Valid, 1_700_000_000_000_000_000)]),
        new NodeStatus(
            "node1", Host, 5, true, "sqlite", true, [new("node1", Host, "Up", "reachable", true, 2)], [new(Session, "demo[7]", 1)], 1, 4, 1 << 30),
        new CheckpointList([new(Name, Incarnation, false, CreationFlags.WriteAllReplicas, 2, 1000, "node1", true)]),
        new CheckpointDetail(Name, Incarnation, 1_700_000_000_000_000_000, Attributes, 5, 4, 3, 2, 1, 3, 2, 0, 99, "node1", true, [new("node1", false, true)]),
        new NodeLimits([new("checkpoint.gateway.clients-max", 512, 64, "RLIMIT_NOFILE = 512")]),
        new NodeClocks([new(Host, -30_000_000_000, 250_000)]),
        new NodeLinks([new(Host, LinkEnds.Out | LinkEnds.In, LinkEnds.Out, 4096, 512, 250_000, new(1000, 100_000_000, 110_000_000, 180_000_000, 200_000_000))]),
        new SectionOwned(new SectionOwner(Session, Host, 3, 4), true, 450_000_000),
        new NodeMissing([new("node2", Host, 1_700_000_000_000_000_000, true)]),
        new Takeovers([new(7, Host, 1_700_000_000_000_000_000, 2, 3, 4, 5, 6), new(8, Host, 1_700_000_000_000_000_000, 2, 3, null, 5)]),
        new Activity([5_000, 10_000], [new("read", AisStatus.TryAgain, [7, 8, 9])], [new(Incarnation, 99)]),
        new Tracked(12, [new(11, new(SectionChangeKind.Overwritten, Section, 0, 4)), new(12, new(SectionChangeKind.Deleted, default, 0, 0))]),
        new Tracked(12, null),
        new NodeLoss(null),
        new NodeLoss(new(1_700_000_000_000_000_000, 7, [Name])),
        new NodeAlarms([new(Alarm.JournalDiverged, "what", "cure", [Host])]),
        new ReplicasCompared(99, [new("node1", 2, 1000, "0a1b"), new("node2", 0, 0, null)]),
        new NodeStore("/s", new(4, 5, 6, true, 7), SaveLevel.Fsync),
        new Members(7, 2, [new(2, "n", "127.0.0.1", 5, 6)]),
        new NodeHosts(4, [new(Host, new("0.4.0", 4, 5), HostReadiness.CatchingUp) { CheckpointsLeft = 2, BytesCopied = 3 }]),
        new SnapshotChunk(Bytes, IsLast: true),
        new NodeRelays("r1", [new("r1", "::1", 2)]),
        new StaleSection(Incarnation, new(1, 2, 3), Bytes),
        new NodeRedis([new("u", 1, 2, 3, 4, 5)], [new("u", 1, "d", new(2, 3, 4), 5, true, 6)]),
        new RedisRefusals([new("u", "c", 1, 2, "r")]),
        new NodeDelays([new(new("a:1", 1), new("b:1", 2), 3)]),
        null,
        new MirrorProtocol.JoinAccepted("a"),
        new MirrorProtocol.NodeMirrors(Guid.AllBitsSet, 5, 6, [new("far", MirrorState.Copying, "d", "a", true, 7, 8)]),
        new MirrorProtocol.MirrorStatus(new("far", MirrorState.Promoted, "d", "a", true, 7, 8), Guid.AllBitsSet, 1, 2, 3, 4, ["f"]),
        new MirrorProtocol.PromotionPrepared(new("a:1", 1), 2, 3),
        new MirrorProtocol.KnownImporters([Session]),
        new MirrorProtocol.CheckpointWrites(new(1, 2, Session)),
        new MirrorProtocol.KnownDeletions([new(Guid.AllBitsSet)]),
    ];
}
