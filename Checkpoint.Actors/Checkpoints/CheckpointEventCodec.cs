using System.Collections.Immutable;
using Checkpoint.Actors.Existence;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// The journal's bytes: a version, then the event's fields. The manifest says which event. Rows outlive programs: every version loads for
/// ever; golden bytes in the tests hold it. Version 2 added the request that a row comes from; since version 3 a row with times in it says when it was
/// written (<see cref="JournalTimes"/>). A row without them is still version 1.
/// </summary>
public static class CheckpointEventCodec
{
    public const byte Version = 3;

    private const byte WithoutRequests = 1;

    private const int KeptSizeMinBytes = 16 + 40 + 8 + 8 + 1 + 1 + 1;
    private const int AskerSizeMinBytes = 16 + 8 + 8 + 4;

    /// <exception cref="ArgumentException">Not an event of ours.</exception>
    public static string ManifestOf(Event e) => e switch
    {
        TermStarted => "T",
        Created => "C",
        RetentionSet => "R",
        OpenedFirst => "O",
        ClosedLast => "L",
        ActiveNamed => "A",
        Unlinked => "U",
        Deleted => "D",
        Kept => "K",
    };

    public static byte[] Encode(Event e, JournalTimes times)
    {
        var writer = new WireWriter();
        var origin = OriginOf(e);
        var hasTimes = origin is not null || e is Kept or ClosedLast;
        writer.U8(hasTimes ? Version : WithoutRequests);
        if (hasTimes)
            times.WriteStamp(writer);
        switch (e)
        {
            case TermStarted started:
                writer.Name(started.Name);
                writer.I64(started.Term);
                break;
            case Created created:
                writer.Incarnation(created.Incarnation);
                writer.Attributes(created.Attributes);
                writer.I64(created.CreationTime);
                break;
            case RetentionSet set:
                writer.Incarnation(set.Incarnation);
                writer.I64(set.Duration);
                break;
            case OpenedFirst opened:
                writer.Incarnation(opened.Incarnation);
                break;
            case ClosedLast closed:
                writer.Incarnation(closed.Incarnation);
                times.WriteClosed(writer, closed.Time);
                writer.Bool(origin is not null);
                break;
            case ActiveNamed named:
                writer.Incarnation(named.Incarnation);
                writer.Host(named.Host);
                break;
            case Unlinked unlinked:
                writer.Incarnation(unlinked.Incarnation);
                break;
            case Deleted deleted:
                writer.Incarnation(deleted.Incarnation);
                writer.U8((byte)deleted.Reason);
                break;
            case Kept kept:
                writer.Name(kept.Name);
                writer.I64(kept.Term);
                writer.U32((uint)kept.Incarnations.Length);
                foreach (var incarnation in kept.Incarnations)
                    EncodeKept(writer, incarnation, times);
                Encode(writer, kept.Requests, times);
                break;
            default:
                throw new ArgumentException($"{e.GetType().Name} cannot be encoded", nameof(e));
        }

        if (origin is not null)
            Encode(writer, origin, times);
        return writer.ToArray();
    }

    /// <exception cref="WireFormatException">An unknown version or manifest, or bytes that are not such an event.</exception>
    public static Event Decode(string manifest, ReadOnlyMemory<byte> bytes, JournalTimes times)
    {
        var reader = new WireReader(bytes);
        var version = reader.U8();
        if (version is < WithoutRequests or > Version)
            throw new WireFormatException($"a journal event of version {version}; this program reads 1 to {Version}");

        if (version != WithoutRequests && manifest is "T" or "O")
            throw new WireFormatException($"a journal event {manifest} of version {version}; it comes from no request");

        var age = version == Version ? times.ReadStamp(ref reader) : default;
        Event e = manifest switch
        {
            "T" => new TermStarted(reader.Name(), reader.I64()),
            "C" => new Created(reader.Incarnation(), reader.Attributes(), reader.I64(), Origin(ref reader)),
            "R" => new RetentionSet(reader.Incarnation(), reader.I64(), Origin(ref reader)),
            "O" => new OpenedFirst(reader.Incarnation()),
            "L" => new ClosedLast(reader.Incarnation(), Closed(ref reader, version, times, age), OriginOfClose(ref reader)),
            "A" => new ActiveNamed(reader.Incarnation(), reader.Host(), Origin(ref reader)),
            "U" => new Unlinked(reader.Incarnation(), Origin(ref reader)),
            "D" => new Deleted(reader.Incarnation(), Reason(reader.U8()), Origin(ref reader)),
            "K" => DecodeKept(ref reader, version, times, age),
            _ => throw new WireFormatException($"no journal event has the manifest {manifest}"),
        };
        reader.End();
        return e;

        RequestOrigin? Origin(ref WireReader from) =>
            version == WithoutRequests ? null : new RequestOrigin(from.Session(), from.U64(), from.U64(), Deadline(ref from, version, times, age));

        RequestOrigin? OriginOfClose(ref WireReader from) => version == Version && !from.Bool() ? null : Origin(ref from);
    }

    private static RequestOrigin? OriginOf(Event e) => e switch
    {
        Created created => created.By,
        RetentionSet set => set.By,
        ClosedLast closed => closed.By,
        ActiveNamed named => named.By,
        Unlinked unlinked => unlinked.By,
        Deleted deleted => deleted.By,
        TermStarted or OpenedFirst or Kept => null,
    };

    private static void Encode(WireWriter writer, RequestOrigin origin, JournalTimes times)
    {
        writer.Session(origin.Asker);
        writer.U64(origin.Number);
        writer.U64(origin.AnsweredTo);
        times.WriteDeadline(writer, origin.Deadline);
    }

    private static void Encode(WireWriter writer, RequestMemory requests, JournalTimes times)
    {
        writer.U32((uint)requests.Askers.Count);
        foreach (var (asker, memory) in requests.Askers.OrderBy(entry => entry.Key.Value))
        {
            writer.Session(asker);
            writer.U64(memory.AnsweredTo);
            times.WriteDeadline(writer, memory.Deadline);
            writer.U32((uint)memory.Done.Count);
            foreach (var number in memory.Done)
                writer.U64(number);
        }
    }

    private static RequestMemory DecodeRequests(ref WireReader reader, byte version, JournalTimes times, JournalTimes.RowAge age)
    {
        var askers = ImmutableDictionary.CreateBuilder<SessionId, RequestMemory.OfAsker>();
        for (var left = reader.Count(AskerSizeMinBytes); left > 0; left--)
        {
            var (asker, answeredTo, deadline) = (reader.Session(), reader.U64(), Deadline(ref reader, version, times, age));
            var done = ImmutableSortedSet.CreateBuilder<ulong>();
            for (var numbers = reader.Count(sizeof(ulong)); numbers > 0; numbers--)
                done.Add(reader.U64());
            askers[asker] = new RequestMemory.OfAsker(answeredTo, deadline, done.ToImmutable());
        }

        return new RequestMemory(askers.ToImmutable());
    }

    private static long Closed(ref WireReader from, byte version, JournalTimes times, JournalTimes.RowAge age) =>
        version == Version ? times.ReadClosed(ref from, age) : times.ReadClosedByWall(ref from);

    private static long Deadline(ref WireReader from, byte version, JournalTimes times, JournalTimes.RowAge age) =>
        version == Version ? times.ReadDeadline(ref from, age) : times.ReadDeadlineByWall(ref from);

    private static DeletionReason Reason(byte value) =>
        Enum.IsDefined((DeletionReason)value) ? (DeletionReason)value : throw new WireFormatException($"{value} is no reason of a deletion");

    private static void EncodeKept(WireWriter writer, KeptIncarnation kept, JournalTimes times)
    {
        writer.Incarnation(kept.Incarnation);
        writer.Attributes(kept.Attributes);
        writer.I64(kept.CreationTime);
        writer.I64(kept.RetentionDuration);
        writer.Bool(kept.ClosedAt is not null);
        if (kept.ClosedAt is { } time)
            times.WriteClosed(writer, time);
        writer.Bool(kept.Unlinked);
        writer.Bool(kept.Active is not null);
        if (kept.Active is { } host)
            writer.Host(host);
        writer.Bool(kept.CreatedBy is not null);
        if (kept.CreatedBy is { } request)
        {
            writer.Session(request.Asker);
            writer.U64(request.Number);
        }
    }

    private static Kept DecodeKept(ref WireReader reader, byte version, JournalTimes times, JournalTimes.RowAge age)
    {
        var name = reader.Name();
        var term = reader.I64();
        var count = reader.Count(KeptSizeMinBytes);
        var incarnations = ImmutableArray.CreateBuilder<KeptIncarnation>(count);
        for (var i = 0; i < count; i++)
            incarnations.Add(new KeptIncarnation(
                reader.Incarnation(),
                reader.Attributes(),
                reader.I64(),
                reader.I64(),
                reader.Bool() ? Closed(ref reader, version, times, age) : null,
                reader.Bool(),
                reader.Bool() ? reader.Host() : null,
                version != WithoutRequests && reader.Bool() ? new RequestId(reader.Session(), reader.U64()) : null));
        return new Kept(name, term, incarnations.MoveToImmutable())
        {
            Requests = version != WithoutRequests ? DecodeRequests(ref reader, version, times, age) : RequestMemory.Empty,
        };
    }
}
