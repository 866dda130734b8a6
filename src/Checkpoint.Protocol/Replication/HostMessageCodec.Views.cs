using static Checkpoint.Protocol.HostMessage;

namespace Checkpoint.Protocol;

/// <content>Views, leases, START and the health of hosts.</content>
public static partial class HostMessageCodec
{
    private static bool WriteView(WireWriter to, HostMessage message)
    {
        switch (message)
        {
            case Beat beat:
                to.I64(beat.SentAt);
                to.Bool(beat.IsFull);
                to.Bool(beat.IsStarted);
                to.Bool(beat.IsRetired);
                to.Hosts(beat.Heard);
                to.Hosts(beat.KnownDead);
                to.I64(beat.Credit);
                to.Bool(beat.IsOutOfMemory);
                to.I64(beat.Received);
                to.Bool(beat.LacksShard);
                to.Bool(beat.Store is not null);
                if (beat.Store is not null)
                    StoreWire.Write(to, beat.Store);
                to.Bool(beat.IsStoreFailing);
                return true;
            case BeatAck ack:
                to.I64(ack.SentAt);
                to.I64(ack.Wall);
                return true;
            case Row row:
                ViewCodec.Write(to, row.Latest);
                return true;
            case GossipVerdict verdict:
                to.Host(verdict.Unreachable);
                return true;
            case MemberOffer offer:
                MemberLogCodec.Write(to, offer.Log);
                to.I64(offer.Committed);
                return true;
            case MemberReport report:
                to.I64(report.Accepted);
                to.I64(report.Committed);
                MemberLogCodec.Write(to, report.Relays);
                return true;
            case Recover recover:
                to.U8((byte)recover.Form);
                to.List(recover.Named, static (to, item) => to.Incarnation(item));
                to.Bool(recover.WantsInventory);
                return true;
            case Logs logs:
                Write(to, logs);
                return true;
            case Start start:
                to.List(start.Items, static (to, item) => Write(to, item));
                to.List(start.Deleted, static (to, item) => to.Incarnation(item));
                to.U64(start.DigestHosts);
                to.List(start.Idle, static (to, item) => Write(to, item));
                to.List(start.States, static (to, item) => to.State(item));
                StoreWire.Write(to, start.Missing);
                return true;
            default:
                return false;
        }
    }

    private static HostMessage? ReadView(Kind kind, long view, ref WireReader from) => kind switch
    {
        Kind.Beat => new Beat(
            view, from.I64(), from.Bool(), from.Bool(), from.Bool(), from.Hosts(), from.Hosts(), from.I64(), from.Bool(), from.I64())
        {
            LacksShard = from.Bool(),
            Store = from.Bool() ? StoreWire.ReadMetadata(ref from) : null,
            IsStoreFailing = from.Bool(),
        },
        Kind.BeatAck => new BeatAck(view, from.I64(), from.I64()),
        Kind.Row => new Row(view, ViewCodec.Read(ref from)),
        Kind.GossipVerdict => new GossipVerdict(view, from.Host()),
        Kind.MemberOffer => new MemberOffer(view, MemberLogCodec.ReadLog(ref from), from.I64()),
        Kind.MemberReport => new MemberReport(view, from.I64(), from.I64(), MemberLogCodec.ReadRelays(ref from)),
        Kind.Recover => new Recover(view, ReadForm(ref from)) { Named = from.List(16, static (ref from) => from.Incarnation()), WantsInventory = from.Bool() },
        Kind.Logs or Kind.LogsWithLeases => new Logs(
            view, from.List(64, static (ref from) => ReadSummary(ref from)), from.List(16, static (ref from) => from.Incarnation()))
        {
            Form = ReadForm(ref from),
            Digest = from.U64(),
            Idle = from.List(IdleLog.WireBytes, static (ref from) => new IdleLog(from.Incarnation(), from.I64())),
            IsWhole = from.Bool(),
            Inventory = from.Bool() ? ReadInventory(ref from) : null,
            LeasesLeft = kind == Kind.LogsWithLeases ? from.I64() : null,
        },
        Kind.Start => new Start(
            view, from.List(64, static (ref from) => ReadStartItem(ref from)), from.List(16, static (ref from) => from.Incarnation()))
        {
            DigestHosts = from.U64(),
            Idle = from.List(IdleItem.WireBytes, static (ref from) => new IdleItem(from.Incarnation(), from.I64(), from.U64(), from.U8(), from.Bool())),
            States = from.List(64, static (ref from) => from.State()),
            Missing = StoreWire.ReadRequiredStores(ref from),
        },
        _ => null,
    };

    private static bool WriteHealth(WireWriter to, HostMessage message)
    {
        switch (message)
        {
            case LimitReached reached:
                to.Incarnation(reached.Incarnation);
                to.Limits(reached.Needed);
                return true;
            case Credentials credentials:
                to.I64(credentials.RenewAt);
                to.I64(credentials.ExpiresAt);
                to.U64(credentials.Users);
                return true;
            case Health health:
                to.List(health.Delays, static (to, delay) => to.I64(delay));
                to.Hosts(health.Awaited);
                to.Bool(health.IsStoreBehind);
                return true;
            case SlowVerdict verdict:
                to.Text(verdict.Reason);
                return true;
            case Echo echo:
                to.I64(echo.SentAt);
                to.Data(echo.Padding);
                return true;
            case EchoAnswer answer:
                to.I64(answer.SentAt);
                to.I64(answer.Slowest);
                to.Bool(answer.IsNeeded);
                to.Data(answer.Padding);
                return true;
            case OnProbation probation:
                to.Text(probation.State);
                return true;
            default:
                return false;
        }
    }

    private static HostMessage? ReadHealth(Kind kind, long view, ref WireReader from) => kind switch
    {
        Kind.Health => new Health(view, from.List(sizeof(long), static (ref from) => from.I64()), from.Hosts(), from.Bool()),
        Kind.LimitReached => new LimitReached(view, from.Incarnation(), from.Limits()),
        Kind.Credentials => new Credentials(view, from.I64(), from.I64(), from.U64()),
        Kind.SlowVerdict => new SlowVerdict(view, from.Text()),
        Kind.Echo => new Echo(view, from.I64(), from.Bytes()),
        Kind.EchoAnswer => new EchoAnswer(view, from.I64(), from.I64(), from.Bool(), from.Bytes()),
        Kind.OnProbation => new OnProbation(view, from.Text()),
        _ => null,
    };

    private static IdleForm ReadForm(ref WireReader from) =>
        (IdleForm)from.U8() is var form && form <= IdleForm.Summaries ? form : throw new WireFormatException($"{form} is no form of idle replicas");

    private static void Write(WireWriter to, Logs logs)
    {
        to.List(logs.Summaries, static (to, item) => Write(to, item));
        to.List(logs.Dropped, static (to, item) => to.Incarnation(item));
        to.U8((byte)logs.Form);
        to.U64(logs.Digest);
        to.List(logs.Idle, static (to, item) => Write(to, item));
        to.Bool(logs.IsWhole);
        to.Bool(logs.Inventory is not null);
        if (logs.Inventory is not null)
            WriteInventory(to, logs.Inventory);
        if (logs.LeasesLeft is { } left)
            to.I64(left);
    }

    private static void Write(WireWriter to, IdleLog log)
    {
        to.Incarnation(log.Incarnation);
        to.I64(log.LogEnd);
    }

    private static void Write(WireWriter to, IdleItem item)
    {
        to.Incarnation(item.Incarnation);
        to.I64(item.LogEnd);
        to.U64(item.Full);
        to.U8(item.Orderer);
        to.Bool(item.IsActive);
    }

    private static void Write(WireWriter to, LogSummary summary)
    {
        to.State(summary.State);
        to.Bool(summary.IsFull);
        to.I64(summary.LogEnd);
        to.I64(summary.Mark);
        to.Bool(summary.IsDeleted);
        to.Bool(summary.IsSetAside);
    }

    private static LogSummary ReadSummary(ref WireReader from) =>
        new(from.State(), from.Bool(), from.I64(), from.I64(), from.Bool(), from.Bool());

    private static void Write(WireWriter to, StartItem item)
    {
        to.State(item.State);
        to.Host(item.Orderer);
        to.I64(item.LogEnd);
        to.Host(item.Holder);
        to.List(item.Full, static (to, full) =>
        {
            to.Host(full.Host);
            to.I64(full.LogEnd);
        });
    }

    private static StartItem ReadStartItem(ref WireReader from) => new(
        from.State(), from.Host(), from.I64(), from.Host(), from.List(20, static (ref from) => new FullHost(from.Host(), from.I64())));

    private static void WriteInventory(WireWriter to, StoreInventory inventory)
    {
        StoreWire.Write(to, inventory.Store);
        to.List(inventory.Checkpoints, static (to, entry) =>
        {
            to.State(entry.State);
            to.I64(entry.Sequence);
            to.I64(entry.WrittenInView);
        });
    }

    private static StoreInventory ReadInventory(ref WireReader from) =>
        new(StoreWire.ReadMetadata(ref from), from.List(64, static (ref from) => new InventoryEntry(from.State(), from.I64(), from.I64())));
}
