using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>
/// The bytes of a <see cref="Command"/>: one byte of type, then its fields. Values that a caller may get wrong (flags, filters,
/// times) pass: the Session answers them with their AIS code. Only what is no command at all is a format error.
/// </summary>
internal static class CommandCodec
{
    internal const byte GetMembersTag = 48;

    private const byte ChangeTag = 8;
    private const byte LookupTag = 18;
    private const byte CommitTag = 25;
    private const byte LookupLocalTag = 26;
    private const byte CatchUpTag = 27;
    private const byte LoadLocalTag = 28;
    public const byte ReadTag = 9;
    public const byte ReadSectionTag = 16;

    public static void Write(WireWriter to, Command command)
    {
        switch (command)
        {
            case Commit commit:
                WriteHandle(to, CommitTag, commit.Handle);
                to.Bool(commit.Term is not null);
                commit.Term?.Write(to);
                ContentOpCodec.Write(to, commit.Op);
                break;
            case Change change:
                WriteHandle(to, ChangeTag, change.Handle);
                ContentOpCodec.Write(to, change.Op);
                break;
            case ReadSection read:
                WriteHandle(to, ReadSectionTag, read.Handle);
                to.Section(read.Section);
                if (read.Size != ReadElement.Whole)
                    to.I64(read.Size);
                break;
            case Scan scan:
                WriteHandle(to, 19, scan.Handle);
                to.U32(scan.Cursor);
                break;
            case Read read:
                WriteHandle(to, read switch { Lookup => LookupTag, LookupLocal => LookupLocalTag, _ => ReadTag }, read.Handle);
                ReadCodec.WriteElements(to, read.Elements);
                break;
            case Synchronize synchronize:
                WriteHandle(to, 10, synchronize.Handle);
                break;
            case IterationInitialize initialize:
                WriteHandle(to, 11, initialize.Handle);
                to.U8((byte)initialize.Chosen);
                to.I64(initialize.Time);
                break;
            case IterationNext next:
                WriteHandle(to, 12, next.Iteration);
                to.I32(next.CountMax);
                if (next.Unused != 0)
                    to.I32(next.Unused);
                break;
            case IterationFinalize finalize:
                WriteHandle(to, 13, finalize.Iteration);
                break;
            case LoadLocal load:
                WriteHandle(to, LoadLocalTag, load.Handle);
                to.U32(load.Cursor);
                to.I64(load.After);
                break;
            case ScanLocal scan:
                WriteHandle(to, 23, scan.Handle);
                to.U32(scan.Cursor);
                break;
            case CatchUp catchUp:
                WriteHandle(to, CatchUpTag, catchUp.Handle);
                break;
            case TrackAndCompare track:
                WriteHandle(to, 22, track.Handle);
                break;
            case TrackFrom track:
                WriteHandle(to, 17, track.Handle);
                if (track.After is { } after)
                    to.I64(after);
                break;
            case Track track:
                WriteHandle(to, 14, track.Handle);
                to.Bool(track.On);
                break;
            case FindOwner find:
                WriteHandle(to, 15, find.Handle);
                to.Section(find.Section);
                break;
            default:
                WriteManagement(to, command);
                break;
        }
    }

    public static Command Read(ref WireReader from)
    {
        var tag = from.U8();
        return tag switch
        {
            1 => new Open(from.Name(), (OpenFlags)from.U32(), from.Bool() ? from.Attributes() : null),
            2 => new Attach(from.Name(), from.Incarnation(), (OpenFlags)from.U32()),
            3 => new Close(from.U64()),
            4 => new Unlink(from.Name()),
            5 => new SetRetention(from.U64(), from.I64()),
            6 => new SetActiveReplica(from.U64()),
            7 => new GetStatus(from.U64()),
            ChangeTag => new Change(from.U64(), ContentOpCodec.Read(ref from)),
            ReadTag => new Read(from.U64(), ReadCodec.ReadElements(ref from)),
            10 => new Synchronize(from.U64()),
            11 => new IterationInitialize(from.U64(), (SectionsChosen)from.U8(), from.I64()),
            12 => new IterationNext(from.U64(), from.I32(), from.Remaining > 0 ? from.I32() : 0),
            13 => new IterationFinalize(from.U64()),
            14 => new Track(from.U64(), from.Bool()),
            15 => new FindOwner(from.U64(), from.Section()),
            ReadSectionTag => new ReadSection(from.U64(), from.Section(), from.Remaining > 0 ? from.I64() : ReadElement.Whole),
            17 => new TrackFrom(from.U64(), from.Remaining > 0 ? from.I64() : null),
            LookupTag => new Lookup(from.U64(), ReadCodec.ReadElements(ref from)),
            19 => new Scan(from.U64(), from.U32()),
            20 => new ReadStale(from.Name(), from.Section()),
            21 => new RaiseLimits(from.U64(), from.Limits()),
            22 => new TrackAndCompare(from.U64()),
            23 => new ScanLocal(from.U64(), from.U32()),
            24 => new ReportMissedChanges(from.Name(), (MissedChangesCause)from.U8()),
            CommitTag => ReadCommit(ref from),
            LookupLocalTag => new LookupLocal(from.U64(), ReadCodec.ReadElements(ref from)),
            CatchUpTag => new CatchUp(from.U64()),
            LoadLocalTag => new LoadLocal(from.U64(), from.U32(), from.I64()),
            32 => new GetNodeStatus(),
            33 => new ListCheckpoints(),
            34 => new ShowCheckpoint(from.Name()),
            35 => new Drain(from.Text(), from.Remaining > 0 && from.Bool()),
            36 => new InjectFault(from.Text(), from.Text()),
            37 => new GetNodeLimits(),
            38 => new GetNodeClocks(),
            39 => new GetNodeLinks(),
            40 => new GetNodeMissing(),
            41 => new DeclareDead(from.Hosts()),
            42 => new GetTakeovers(),
            43 => new GetActivity(),
            44 => new GetNodeLoss(),
            45 => new GetNodeAlarms(),
            46 => new CompareReplicas(from.Incarnation()),
            47 => new GetNodeStore(from.Bool() ? from.Name() : null),
            GetMembersTag => new GetMembers(from.I64()),
            49 => new GetNodeHosts(),
            50 => new Upgrade(from.Bool()),
            51 => new ReadSnapshot(from.Incarnation(), from.I32(), from.Bool()),
            52 => new GetNodeRelays(),
            54 => new GetNodeRedis(),
            55 => new CloseUnused(from.Name()),
            56 => new GetRedisRefusals(),
            57 => new ListVersion3Checkpoints(),
            58 => new GetNodeDelays(),
            60 => MirrorCodec.ReadCommand(ref from),
            _ => throw new WireFormatException($"command {tag} is unknown"),
        };
    }

    private static Commit ReadCommit(ref WireReader from)
    {
        var handle = from.U64();
        var term = from.Bool() ? Term.Read(ref from) : null;
        return new Commit(handle, ContentOpCodec.Read(ref from), term);
    }

    private static void WriteManagement(WireWriter to, Command command)
    {
        switch (command)
        {
            case Open open:
                to.U8(1);
                to.Name(open.Name);
                to.U32((uint)open.Flags);
                to.Bool(open.Attributes is not null);
                if (open.Attributes is not null)
                    to.Attributes(open.Attributes);
                break;
            case Attach attach:
                to.U8(2);
                to.Name(attach.Name);
                to.Incarnation(attach.Incarnation);
                to.U32((uint)attach.Flags);
                break;
            case Close close:
                WriteHandle(to, 3, close.Handle);
                break;
            case Unlink unlink:
                to.U8(4);
                to.Name(unlink.Name);
                break;
            case SetRetention retention:
                WriteHandle(to, 5, retention.Handle);
                to.I64(retention.Duration);
                break;
            case RaiseLimits raise:
                WriteHandle(to, 21, raise.Handle);
                to.Limits(raise.Limits);
                break;
            case SetActiveReplica active:
                WriteHandle(to, 6, active.Handle);
                break;
            case ReadStale stale:
                to.U8(20);
                to.Name(stale.Name);
                to.Section(stale.Section);
                break;
            case ReportMissedChanges report:
                to.U8(24);
                to.Name(report.Name);
                to.U8((byte)report.Cause);
                break;
            case GetStatus status:
                WriteHandle(to, 7, status.Handle);
                break;
            default:
                WriteAdministration(to, command);
                break;
        }
    }

    private static void WriteAdministration(WireWriter to, Command command)
    {
        switch (command)
        {
            case GetNodeStatus:
                to.U8(32);
                break;
            case ListCheckpoints:
                to.U8(33);
                break;
            case GetNodeLimits:
                to.U8(37);
                break;
            case GetNodeClocks:
                to.U8(38);
                break;
            case GetNodeLinks:
                to.U8(39);
                break;
            case GetNodeMissing:
                to.U8(40);
                break;
            case GetTakeovers:
                to.U8(42);
                break;
            case GetActivity:
                to.U8(43);
                break;
            case GetNodeLoss:
                to.U8(44);
                break;
            case GetMembers members:
                to.U8(GetMembersTag);
                to.I64(members.After);
                break;
            case GetNodeHosts:
                to.U8(49);
                break;
            case GetNodeRelays:
                to.U8(52);
                break;
            case GetNodeRedis:
                to.U8(54);
                break;
            case GetNodeDelays:
                to.U8(58);
                break;
            case GetRedisRefusals:
                to.U8(56);
                break;
            case ListVersion3Checkpoints:
                to.U8(57);
                break;
            case MirrorProtocol.MirrorCommand mirror:
                to.U8(60);
                MirrorCodec.Write(to, mirror);
                break;
            case CloseUnused close:
                to.U8(55);
                to.Name(close.Name);
                break;
            case Upgrade upgrade:
                to.U8(50);
                to.Bool(upgrade.IsForced);
                break;
            case ReadSnapshot read:
                to.U8(51);
                to.Incarnation(read.Incarnation);
                to.I32(read.Chunk);
                to.Bool(read.Synchronizes);
                break;
            case GetNodeAlarms:
                to.U8(45);
                break;
            case GetNodeStore store:
                to.U8(47);
                to.Bool(store.Name is not null);
                if (store.Name is not null)
                    to.Name(store.Name);
                break;
            case CompareReplicas compare:
                to.U8(46);
                to.Incarnation(compare.Incarnation);
                break;
            case DeclareDead dead:
                to.U8(41);
                to.Hosts(dead.Hosts);
                break;
            case ShowCheckpoint show:
                to.U8(34);
                to.Name(show.Name);
                break;
            case Drain drain:
                to.U8(35);
                to.Text(drain.NodeName);
                if (drain.IsForced)
                    to.Bool(true);
                break;
            case InjectFault fault:
                to.U8(36);
                to.Text(fault.Fault);
                to.Text(fault.Argument);
                break;
            default:
                throw new ArgumentException($"{command.GetType().Name} cannot be encoded", nameof(command));
        }
    }

    private static void WriteHandle(WireWriter to, byte tag, ulong handle)
    {
        to.U8(tag);
        to.U64(handle);
    }
}
