using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of an answer's body: one byte of type (0 for none), then its fields.</summary>
internal static class ResultCodec
{
    public const byte DataTag = 4;

    /// <summary>An id's length, two times, a size and a state.</summary>
    private const int DescriptorSizeMinBytes = 2 + 8 + 8 + 1 + 8;

    public static void Write(WireWriter to, Result? result)
    {
        switch (result)
        {
            case null:
                to.U8(0);
                break;
            case Opened opened:
                to.U8(1);
                to.U64(opened.Handle);
                to.Incarnation(opened.Incarnation);
                to.Attributes(opened.Attributes);
                break;
            case Status status:
                to.U8(2);
                to.Attributes(status.Descriptor.Attributes);
                to.I32(status.Descriptor.SectionCount);
                to.I64(status.Descriptor.MemoryUsed);
                break;
            case SectionCreated created:
                to.U8(3);
                to.Section(created.Id);
                break;
            case Data data:
                to.U8(DataTag);
                ReadCodec.WriteBuffers(to, data.Buffers);
                break;
            case IterationOpened iteration:
                to.U8(5);
                to.U64(iteration.Iteration);
                break;
            case Sections sections:
                to.U8(6);
                to.U32((uint)sections.Descriptors.Count);
                foreach (var descriptor in sections.Descriptors)
                    SectionCodec.WriteDescriptor(to, descriptor);
                break;
            case SectionOwned owned:
                to.U8(7);
                to.Owner(owned.Owner);
                to.Bool(owned.IsAsker);
                to.I64(owned.Lease);
                break;
            case Tracked tracked:
                to.U8(8);
                to.I64(tracked.Position);
                if (tracked.Missed is not null)
                    SectionCodec.WriteMissed(to, tracked.Missed);
                break;
            case StaleSection stale:
                to.U8(9);
                to.Incarnation(stale.Incarnation);
                to.Raw(stale.Head.ToArray());
                to.Data(stale.Bytes);
                break;
            case Committed committed:
                to.U8(10);
                to.I64(committed.Position);
                to.Section(committed.Id);
                break;
            case CatchUpTo target:
                to.U8(11);
                to.I64(target.Position);
                to.Bool(target.IsUnlinked);
                break;
            default:
                AdministrationCodec.Write(to, result);
                break;
        }
    }

    public static Result? Read(ref WireReader from)
    {
        var tag = from.U8();
        return tag switch
        {
            0 => null,
            1 => new Opened(from.U64(), from.Incarnation(), from.Attributes()),
            2 => new Status(new CheckpointDescriptor(from.Attributes(), from.I32(), from.I64())),
            3 => new SectionCreated(from.Section()),
            DataTag => new Data(ReadCodec.ReadBuffers(ref from)),
            5 => new IterationOpened(from.U64()),
            6 => ReadSections(ref from),
            7 => new SectionOwned(from.Owner(), from.Bool(), from.I64()),
            8 => new Tracked(from.I64(), from.Remaining > 0 ? SectionCodec.ReadMissed(ref from) : null),
            9 => new StaleSection(from.Incarnation(), SectionHead.Read(from.Raw(SectionHead.SizeBytes).Span), from.Bytes()),
            10 => new Committed(from.I64(), from.Section()),
            11 => new CatchUpTo(from.I64(), from.Bool()),
            32 => AdministrationCodec.ReadNodeStatus(ref from),
            33 => AdministrationCodec.ReadList(ref from),
            34 => AdministrationCodec.ReadDetail(ref from),
            35 => AdministrationCodec.ReadLimits(ref from),
            36 => AdministrationCodec.ReadClocks(ref from),
            37 => AdministrationCodec.ReadLinks(ref from),
            38 => AdministrationCodec.ReadMissing(ref from),
            39 => TakeoverCodec.Read(ref from),
            40 => ActivityCodec.Read(ref from),
            41 => new NodeLoss(from.Bool() ? LossCodec.Read(ref from) : null),
            42 => AlarmCodec.Read(ref from),
            43 => ComparisonCodec.Read(ref from),
            44 => StoreCodec.Read(ref from),
            45 => MemberCodec.Read(ref from),
            46 => HostReportCodec.Read(ref from),
            47 => new SnapshotChunk(from.Bytes(), from.Bool()),
            48 => RelayCodec.ReadRelays(ref from),
            49 => RedisReportCodec.Read(ref from),
            50 => RedisReportCodec.ReadRefusals(ref from),
            51 => HostReportCodec.ReadDelays(ref from),
            53 => MirrorCodec.ReadResult(ref from),
            _ => throw new WireFormatException($"result {tag} is unknown"),
        };
    }

    private static Sections ReadSections(ref WireReader from)
    {
        var descriptors = new SectionDescriptor[from.Count(DescriptorSizeMinBytes)];
        for (var i = 0; i < descriptors.Length; i++)
            descriptors[i] = SectionCodec.ReadDescriptor(ref from);
        return new Sections(descriptors);
    }
}
