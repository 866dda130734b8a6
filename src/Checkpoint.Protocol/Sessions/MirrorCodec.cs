using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of <see cref="MirrorProtocol"/>, which follow one tag of a command or of a result.</summary>
internal static class MirrorCodec
{
    private const int DetailMaxChars = 400;
    private const int GuidBytes = 16;

    public static void Write(WireWriter to, MirrorCommand command)
    {
        switch (command)
        {
            case JoinMirror join:
                to.U8(1);
                to.Text(join.Name);
                to.Guid(join.Store);
                to.Guid(join.Cluster);
                to.I32(join.Protocol);
                to.I64(join.MemoryMax);
                to.Text(join.ReachedAs);
                to.List(join.Digests, static (to, digest) => to.U64(digest));
                break;
            case GetMirrors:
                to.U8(2);
                break;
            case PreparePromotion { Names: { } names }:
                to.U8(5);
                to.List(names, static (to, name) => to.Text(name.Text));
                break;
            case GetPreparation:
                to.U8(6);
                break;
            case PreparePromotion:
                to.U8(3);
                break;
            case EndPromotion:
                to.U8(4);
                to.Bool(true);
                break;
            case RecordMove record:
                to.U8(8);
                WriteMove(to, record.Move);
                break;
            case UndoMove:
                to.U8(9);
                break;
            case BeginPromotion begin:
                to.U8(10);
                WriteMove(to, begin.Move);
                to.List(begin.Importers, static (to, session) => to.Session(session));
                break;
            case GetImporters:
                to.U8(11);
                break;
            case GetWrites writes:
                to.U8(12);
                to.Name(writes.Name);
                break;
            default:
                to.U8(13);
                to.List(((FindDeletions)command).Checkpoints, static (to, id) => to.Incarnation(id));
                break;
        }
    }

    public static MirrorCommand ReadCommand(ref WireReader from) => from.U8() switch
    {
        1 => new JoinMirror(
            Line(ref from), from.Guid(), from.Guid(), from.I32(), from.I64(), Line(ref from), from.List(sizeof(ulong), static (ref from) => from.U64())),
        2 => new GetMirrors(),
        3 => new PreparePromotion(),
        4 when from.Bool() => new EndPromotion(),
        5 => new PreparePromotion { Names = from.List(sizeof(uint), static (ref from) => new NamePattern(from.Text())) },
        6 => new GetPreparation(),
        8 => new RecordMove(ReadMove(ref from)),
        9 => new UndoMove(),
        10 => new BeginPromotion(ReadMove(ref from), from.List(GuidBytes, static (ref from) => from.Session())),
        11 => new GetImporters(),
        12 => new GetWrites(from.Name()),
        13 => new FindDeletions(from.List(GuidBytes, static (ref from) => from.Incarnation())),
        var kind => throw new WireFormatException($"mirror command {kind} is unknown"),
    };

    public static void Write(WireWriter to, MirrorResult result)
    {
        switch (result)
        {
            case JoinAccepted accepted:
                to.U8(1);
                to.Text(accepted.Address);
                break;
            case NodeMirrors mirrors:
                to.U8(2);
                to.Guid(mirrors.Cluster);
                to.I64(mirrors.Now);
                to.I32(mirrors.NotMirrored);
                to.List(mirrors.Rows, WriteReport);
                break;
            case PromotionPrepared prepared:
                to.U8(4);
                to.Host(prepared.Host);
                to.I64(prepared.WrittenAt);
                to.I32(prepared.NotMirrored);
                break;
            case KnownImporters importers:
                to.U8(5);
                to.List(importers.Sessions, static (to, session) => to.Session(session));
                break;
            case CheckpointWrites { History: var history }:
                to.U8(6);
                to.I64(history.KnownSince);
                to.I64(history.LastWrite);
                to.Session(history.SoleWriter);
                break;
            case KnownDeletions deletions:
                to.U8(7);
                to.List(deletions.Checkpoints, static (to, id) => to.Incarnation(id));
                break;
            default:
                var status = (MirrorStatus)result;
                to.U8(3);
                WriteReport(to, status.Report);
                to.Guid(status.Cluster);
                to.I64(status.RoundTime);
                to.I32(status.Checkpoints);
                to.I64(status.Bytes);
                to.I64(status.PromotedAt);
                to.List(status.KeptFiles, static (to, file) => to.Text(file));
                break;
        }
    }

    public static MirrorResult ReadResult(ref WireReader from) => from.U8() switch
    {
        1 => new JoinAccepted(from.Text()),
        2 => new NodeMirrors(from.Guid(), from.I64(), from.I32(), from.List(sizeof(long), ReadReport)),
        3 => new MirrorStatus(
            ReadReport(ref from), from.Guid(), from.I64(), from.I32(), from.I64(), from.I64(), from.List(sizeof(int), static (ref from) => from.Text())),
        4 => new PromotionPrepared(from.Host(), from.I64(), from.I32()),
        5 => new KnownImporters(from.List(GuidBytes, static (ref from) => from.Session())),
        6 => new CheckpointWrites(new(from.I64(), from.I64(), from.Session())),
        7 => new KnownDeletions(from.List(GuidBytes, static (ref from) => from.Incarnation())),
        var kind => throw new WireFormatException($"mirror result {kind} is unknown"),
    };

    public static long SizeOf(MirrorResult result)
    {
        var to = new WireWriter();
        Write(to, result);
        return to.Length;
    }

    public static byte[] ToSection(MirrorReport report)
    {
        var to = new WireWriter(MirrorReport.SectionBytes);
        WriteReport(to, report);
        to.Space(MirrorReport.SectionBytes - to.Length).Clear();
        return to.ToArray();
    }

    /// <returns>Null if it is no report; any program can write there.</returns>
    public static MirrorReport? FromSection(ReadOnlyMemory<byte> section)
    {
        try
        {
            var from = new WireReader(section);
            return ReadReport(ref from);
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    private static void WriteMove(WireWriter to, Move move)
    {
        to.Guid(move.Target);
        WritePatterns(to, move.Names);
    }

    private static Move ReadMove(ref WireReader from) => new(from.Guid(), ReadPatterns(ref from));

    private static void WritePatterns(WireWriter to, IReadOnlyList<NamePattern>? names) =>
        to.List(names ?? [], static (to, name) => to.Text(name.Text));

    /// <summary>An empty list stands for all names.</summary>
    private static IReadOnlyList<NamePattern>? ReadPatterns(ref WireReader from) =>
        from.List(sizeof(uint), static (ref from) => new NamePattern(from.Text())) is { Count: > 0 } names ? names : null;

    private static void WriteReport(WireWriter to, MirrorReport report)
    {
        to.Text(report.Name);
        to.U8((byte)report.State);
        to.Text(report.Detail[..Math.Min(report.Detail.Length, DetailMaxChars)]);
        to.Text(report.Sender);
        to.Bool(report.HasRound);
        to.I64(report.Lag);
        to.I64(report.LagMax);
    }

    private static MirrorReport ReadReport(ref WireReader from) =>
        new(Line(ref from), (MirrorState)from.U8(), Line(ref from), Line(ref from), from.Bool(), from.I64(), from.I64());

    /// <summary>These texts reach logs and terminals.</summary>
    private static string Line(ref WireReader from) => string.Concat(from.Text().Select(letter => char.IsControl(letter) ? ' ' : letter));
}
