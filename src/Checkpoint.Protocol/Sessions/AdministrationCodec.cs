using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of what the CLI asks for.</summary>
internal static class AdministrationCodec
{
    public static void Write(WireWriter to, Result result)
    {
        switch (result)
        {
            case NodeStatus status:
                to.U8(32);
                WriteNodeStatus(to, status);
                break;
            case CheckpointList list:
                to.U8(33);
                to.U32((uint)list.Rows.Count);
                foreach (var row in list.Rows)
                    WriteRow(to, row);
                break;
            case CheckpointDetail detail:
                to.U8(34);
                WriteDetail(to, detail);
                break;
            case NodeLimits limits:
                to.U8(35);
                to.U32((uint)limits.Rows.Count);
                foreach (var row in limits.Rows)
                    WriteLimit(to, row);
                break;
            case NodeClocks clocks:
                to.U8(36);
                to.U32((uint)clocks.Rows.Count);
                foreach (var row in clocks.Rows)
                    WriteClock(to, row);
                break;
            case NodeLinks links:
                to.U8(37);
                to.U32((uint)links.Rows.Count);
                foreach (var row in links.Rows)
                    WriteLink(to, row);
                break;
            case NodeMissing missing:
                to.U8(38);
                to.U32((uint)missing.Rows.Count);
                foreach (var row in missing.Rows)
                    WriteMissing(to, row);
                break;
            case Takeovers takeovers:
                to.U8(39);
                TakeoverCodec.Write(to, takeovers);
                break;
            case Activity activity:
                to.U8(40);
                ActivityCodec.Write(to, activity);
                break;
            case NodeAlarms alarms:
                to.U8(42);
                AlarmCodec.Write(to, alarms);
                break;
            case ReplicasCompared compared:
                to.U8(43);
                ComparisonCodec.Write(to, compared);
                break;
            case NodeStore store:
                to.U8(44);
                StoreCodec.Write(to, store);
                break;
            case Members members:
                to.U8(45);
                MemberCodec.Write(to, members);
                break;
            case NodeHosts hosts:
                to.U8(46);
                HostReportCodec.Write(to, hosts);
                break;
            case SnapshotChunk chunk:
                to.U8(47);
                to.Data(chunk.Bytes);
                to.Bool(chunk.IsLast);
                break;
            case NodeRelays relays:
                to.U8(48);
                RelayCodec.Write(to, relays);
                break;
            case NodeRedis redis:
                to.U8(49);
                RedisReportCodec.Write(to, redis);
                break;
            case RedisRefusals refusals:
                to.U8(50);
                RedisReportCodec.Write(to, refusals);
                break;
            case MirrorProtocol.MirrorResult mirror:
                to.U8(53);
                MirrorCodec.Write(to, mirror);
                break;
            case NodeDelays delays:
                to.U8(51);
                HostReportCodec.Write(to, delays);
                break;
            case NodeLoss loss:
                to.U8(41);
                to.Bool(loss.Last is not null);
                if (loss.Last is not null)
                    LossCodec.Write(to, loss.Last);
                break;
            default:
                throw new ArgumentException($"{result.GetType().Name} cannot be encoded", nameof(result));
        }
    }

    /// <summary>At least as many bytes as the result takes.</summary>
    public static long SizeOf(Result? result) => result switch
    {
        NodeStatus status => 256L + (4L * (status.NodeName.Length + status.Journal.Length))
            + status.Nodes.Sum(node => 64L + (4L * (node.NodeName.Length + node.Host.Address.Length)))
            + status.Sessions.Sum(session => 24L + (4L * session.ClientName.Length)),
        CheckpointList list => list.Rows.Sum(row => 49L + row.Name.Bytes.Length + (4L * row.Orderer.Length)),
        CheckpointDetail detail => 257L + detail.Name.Bytes.Length + (4L * detail.Orderer.Length)
            + detail.Replicas.Sum(replica => 6L + (4L * replica.NodeName.Length)),
        NodeLimits limits => limits.Rows.Sum(row => 24L + (4L * (row.Key.Length + row.Bound.Length))),
        NodeLinks links => links.Rows.Sum(row => 80L + (4L * row.Host.Address.Length)),
        NodeMissing missing => missing.Rows.Sum(row => 32L + (4L * (row.NodeName.Length + row.Host.Address.Length))),
        NodeClocks clocks => clocks.Rows.Sum(row => 32L + (4L * row.Host.Address.Length)),
        Takeovers takeovers => takeovers.Rows.Sum(row => 96L + (4L * row.Without.Address.Length)),
        Activity activity => (8L * activity.Bounds.Count) + activity.Calls.Sum(row => 16L + (4L * row.Call.Length) + (8L * row.Counts.Count)) + (24L * activity.Updates.Count),
        Members members => MemberCodec.SizeOf(members),
        MirrorProtocol.MirrorResult mirror => MirrorCodec.SizeOf(mirror),
        NodeDelays delays => delays.Rows.Sum(row => 32L + (4L * (row.One.Address.Length + row.Other.Address.Length))),
        NodeHosts hosts => HostReportCodec.SizeOf(hosts),
        SnapshotChunk chunk => 8L + chunk.Bytes.Length,
        StaleSection stale => 48L + stale.Bytes.Length,
        NodeRelays relays => RelayCodec.SizeOf(relays),
        NodeRedis redis => RedisReportCodec.SizeOf(redis),
        RedisRefusals refusals => RedisReportCodec.SizeOf(refusals),
        NodeAlarms alarms => AlarmCodec.SizeOf(alarms),
        ReplicasCompared compared => 16L + compared.Replicas.Sum(replica => 96L + (4L * replica.NodeName.Length)),
        NodeStore store => 40L + (4L * store.Directory.Length),
        NodeLoss loss => 24L + (loss.Last?.Names.Sum(name => 4L + name.Bytes.Length) ?? 0),
        _ => 0,
    };

    public static NodeStatus ReadNodeStatus(ref WireReader from)
    {
        var name = from.Text();
        var host = from.Host();
        var view = from.I64();
        var serving = from.Bool();
        var journal = from.Text();
        var journalAway = from.Bool();
        var nodes = new NodeRow[from.Count(33)];
        for (var i = 0; i < nodes.Length; i++)
            nodes[i] = new NodeRow(from.Text(), from.Host(), from.Text(), from.Text(), from.Bool(), from.I32());
        var sessions = new SessionRow[from.Count(24)];
        for (var i = 0; i < sessions.Length; i++)
            sessions[i] = new SessionRow(from.Session(), from.Text(), from.I32());
        return new NodeStatus(name, host, view, serving, journal, journalAway, nodes, sessions, from.I32(), from.I64(), from.I64());
    }

    public static NodeLimits ReadLimits(ref WireReader from)
    {
        var rows = new LimitRow[from.Count(24)];
        for (var i = 0; i < rows.Length; i++)
            rows[i] = new LimitRow(from.Text(), from.I64(), from.I64(), from.Text());
        return new NodeLimits(rows);
    }

    public static NodeClocks ReadClocks(ref WireReader from)
    {
        var rows = new ClockRow[from.Count(28)];
        for (var i = 0; i < rows.Length; i++)
            rows[i] = new ClockRow(from.Host(), from.I64(), from.I64());
        return new NodeClocks(rows);
    }

    public static NodeLinks ReadLinks(ref WireReader from)
    {
        var rows = new LinkRow[from.Count(78)];
        for (var i = 0; i < rows.Length; i++)
        {
            rows[i] = new LinkRow(
                from.Host(),
                ReadEnds(ref from),
                ReadEnds(ref from),
                from.I64(),
                from.I64(),
                from.I64() is >= 0 and var roundTrip ? roundTrip : null,
                new HeartbeatGaps(from.I64(), from.I64(), from.I64(), from.I64(), from.I64()));
        }

        return new NodeLinks(rows);
    }

    public static NodeMissing ReadMissing(ref WireReader from)
    {
        var rows = new MissingRow[from.Count(25)];
        for (var i = 0; i < rows.Length; i++)
            rows[i] = new MissingRow(from.Text(), from.Host(), from.I64(), from.Bool());
        return new NodeMissing(rows);
    }

    public static CheckpointList ReadList(ref WireReader from)
    {
        var rows = new CheckpointRow[from.Count(41)];
        for (var i = 0; i < rows.Length; i++)
            rows[i] = new CheckpointRow(
                from.Name(), from.Incarnation(), from.Bool(), (CreationFlags)from.U32(), from.I32(), from.I64(), from.Text(), from.Bool());
        return new CheckpointList(rows);
    }

    public static CheckpointDetail ReadDetail(ref WireReader from)
    {
        var detail = new CheckpointDetail(
            from.Name(),
            from.Incarnation(),
            from.I64(),
            from.Attributes(),
            from.I64(),
            from.I64(),
            from.I32(),
            from.I32(),
            from.I32(),
            from.I32(),
            from.I32(),
            from.I32(),
            from.I64(),
            from.Text(),
            from.Bool(),
            []);
        var replicas = new ReplicaRow[from.Count(6)];
        for (var i = 0; i < replicas.Length; i++)
            replicas[i] = new ReplicaRow(from.Text(), from.Bool(), from.Bool());
        return detail with { Replicas = replicas };
    }

    private static void WriteNodeStatus(WireWriter to, NodeStatus status)
    {
        to.Text(status.NodeName);
        to.Host(status.Host);
        to.I64(status.ViewNumber);
        to.Bool(status.Serving);
        to.Text(status.Journal);
        to.Bool(status.JournalAway);
        to.U32((uint)status.Nodes.Count);
        foreach (var node in status.Nodes)
        {
            to.Text(node.NodeName);
            to.Host(node.Host);
            to.Text(node.MemberStatus);
            to.Text(node.Reachability);
            to.Bool(node.InView);
            to.I32(node.Orders);
        }

        to.U32((uint)status.Sessions.Count);
        foreach (var session in status.Sessions)
        {
            to.Session(session.Session);
            to.Text(session.ClientName);
            to.I32(session.Handles);
        }

        to.I32(status.Checkpoints);
        to.I64(status.BytesUsed);
        to.I64(status.BytesMax);
    }

    private static void WriteLimit(WireWriter to, LimitRow row)
    {
        to.Text(row.Key);
        to.I64(row.Configured);
        to.I64(row.Effective);
        to.Text(row.Bound);
    }

    private static void WriteClock(WireWriter to, ClockRow row)
    {
        to.Host(row.Host);
        to.I64(row.Offset);
        to.I64(row.Error);
    }

    private static void WriteLink(WireWriter to, LinkRow row)
    {
        to.Host(row.Host);
        to.U8((byte)row.Control);
        to.U8((byte)row.Bulk);
        to.I64(row.BytesSent);
        to.I64(row.BytesReceived);
        to.I64(row.RoundTrip ?? -1);
        to.I64(row.Gaps.Count);
        to.I64(row.Gaps.P50);
        to.I64(row.Gaps.P99);
        to.I64(row.Gaps.P999);
        to.I64(row.Gaps.Max);
    }

    public static void WriteMissing(WireWriter to, MissingRow row)
    {
        to.Text(row.NodeName);
        to.Host(row.Host);
        to.I64(row.Since);
        to.Bool(row.HasLeft);
    }

    private static LinkEnds ReadEnds(ref WireReader from)
    {
        var ends = (LinkEnds)from.U8();
        return (ends & ~(LinkEnds.Out | LinkEnds.In)) == 0 ? ends : throw new WireFormatException($"{(byte)ends} are no ends of a link");
    }

    private static void WriteRow(WireWriter to, CheckpointRow row)
    {
        to.Name(row.Name);
        to.Incarnation(row.Incarnation);
        to.Bool(row.Unlinked);
        to.U32((uint)row.Flags);
        to.I32(row.Sections);
        to.I64(row.UsedSize);
        to.Text(row.Orderer);
        to.Bool(row.SetAside);
    }

    private static void WriteDetail(WireWriter to, CheckpointDetail detail)
    {
        to.Name(detail.Name);
        to.Incarnation(detail.Incarnation);
        to.I64(detail.CreationTimestamp);
        to.Attributes(detail.Attributes);
        to.I64(detail.RetentionDuration);
        to.I64(detail.UsedSize);
        to.I32(detail.NumOpeners);
        to.I32(detail.NumReaders);
        to.I32(detail.NumWriters);
        to.I32(detail.NumReplicas);
        to.I32(detail.NumSections);
        to.I32(detail.NumCorruptSections);
        to.I64(detail.Position);
        to.Text(detail.Orderer);
        to.Bool(detail.SetAside);
        to.U32((uint)detail.Replicas.Count);
        foreach (var replica in detail.Replicas)
        {
            to.Text(replica.NodeName);
            to.Bool(replica.IsActive);
            to.Bool(replica.IsFull);
        }
    }
}
