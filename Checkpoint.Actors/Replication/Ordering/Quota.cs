using Checkpoint.Actors.Content;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Byte credits: every host tells every other one how much new data it still takes from it as an orderer, so that an update is refused
/// before it is sent anywhere, never half-way.
/// </summary>
internal sealed class Quota(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, Updates updates)
{
    /// <summary>A large write is refused before the last byte is taken, so the alarm begins this much earlier.</summary>
    private const int FullPercent = 95;

    private readonly Dictionary<HostId, long> _sent = [];
    private readonly Dictionary<HostId, HolesUnderway> _holes = [];

    /// <summary>This host can hold no section that grows.</summary>
    public bool IsOutOfMemory { get; set; }

    /// <summary>This host takes no data at all for now, and gives no credit.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Of this host.</summary>
    public Func<bool> IsStoreFailing { get; set; } = () => false;

    public void OnAdopted()
    {
        _sent.Clear();
        _holes.Clear();
    }

    /// <summary>Kept for writes that make nothing longer, so that who fills a host up does not stop those who only update.</summary>
    private long Reserve => MemoryReserve.Of(context.Options.BytesMax, context.Options.LogBytesMax);

    /// <summary>Null while this host has room for content to grow.</summary>
    public Alarm? FullAlarm()
    {
        const string Delete = "delete content, or limit the Redis databases that take most ('checkpoint users limit')";
        if (IsOutOfMemory)
            return new(
                Alarm.MemoryFull,
                "this host's process is short of memory, so all hosts refuse writes that need more",
                $"{Delete}, or give the host more memory",
                [])
            {
                Subject = context.Self.Address,
                PublicText = $"{context.Self.Address} is short of memory, so all hosts refuse writes that need more",
            };
        var most = context.Options.BytesMax - Reserve;
        if (replicas.BytesUsed < most / 100 * FullPercent)
            return null;
        return new(
            Alarm.MemoryFull,
            $"the memory is full or nearly so: content takes {replicas.BytesUsed >> 20} MiB, and cannot grow beyond {most >> 20} MiB",
            $"{Delete}, or raise checkpoint.replication.memory-max on all hosts",
            []);
    }

    /// <summary>The share of what is free here that one orderer's host may use.</summary>
    public long CreditOf(HostId host) => IsPaused ? 0 : Math.Max(0, context.Options.BytesMax - replicas.BytesUsed) / (keeper.Current?.Hosts.Length ?? 1);

    /// <summary>An overwrite of this size will have room again, however full the hosts are.</summary>
    public bool FitsReserve(long bytes) => bytes <= Reserve / keeper.Current!.Hosts.Length;

    public long ReceivedFrom(HostId host) => updates.ReceivedFrom(host);

    /// <summary>Why an update that adds so many bytes cannot be ordered, or null. Hosts that hold nothing of it are asked too: they will.</summary>
    /// <param name="use">How much of the reserve it may take.</param>
    public string? Refuse(long bytes, ReserveUse use)
    {
        if (IsPaused)
            return $"{context.Self} is at its memory limit";
        var reserve = use switch
        {
            ReserveUse.None => Reserve,
            ReserveUse.Half => Reserve / 2,
            _ => 0,
        };
        var most = context.Options.BytesMax - reserve;
        if (Saturating.Add(replicas.BytesUsed, bytes) > most && Saturating.Add(replicas.RecountIfStale(), bytes) > most)
            return $"this host holds {replicas.BytesUsed} bytes and its limit is {most}";
        reserve /= keeper.Current!.Hosts.Length;
        foreach (var host in keeper.Current!.Hosts)
        {
            if (host == context.Self)
                continue;
            var peer = heartbeats.Of(host);
            var underway = Math.Max(0, Saturating.Subtract(_sent.GetValueOrDefault(host), peer.Received));
            underway += _holes.GetValueOrDefault(host)?.Beyond(peer.Received) ?? 0;
            var room = Math.Max(0, Saturating.Subtract(Saturating.Subtract(peer.Credit, underway), reserve));
            if (room < bytes)
                return $"{host} takes {room} more bytes from this host, and the update has {bytes}";
        }

        return null;
    }

    /// <summary>Which host of the view has no memory for anything that grows, or null.</summary>
    public string? WithoutMemory()
    {
        foreach (var host in keeper.Current!.Hosts)
            if (host == context.Self ? IsOutOfMemory : heartbeats.Of(host).IsOutOfMemory)
                return $"{host} is out of memory";
        return null;
    }

    /// <summary>Which host of the view cannot write its store, or null. What is saved may not grow then: it could not be restored.</summary>
    public string? WithoutDisk(SaveLevel level)
    {
        if (level == SaveLevel.Memory)
            return null;
        foreach (var host in keeper.Current!.Hosts)
            if (host == context.Self ? IsStoreFailing() : heartbeats.Of(host).IsStoreFailing)
                return $"the store of {host.Address} cannot be written: saved checkpoints cannot grow";
        return null;
    }

    /// <summary>What goes to the hosts that get updates of the incarnation. One that waits to be filled gets it later within the snapshot, uncounted.</summary>
    public void Count(LogEntry entry, Orderer orderer)
    {
        foreach (var peer in orderer.Peers)
            _sent[peer.Host] = _sent.GetValueOrDefault(peer.Host) + entry.Bytes;
    }

    /// <summary>After <see cref="Count"/>: the zeros between a section's end and a write beyond it take memory, but are not sent.</summary>
    /// <param name="growth">Bytes by which the update makes sections longer.</param>
    public void CountHoles(Replica replica, LogEntry entry, long growth)
    {
        if (growth <= 2 * entry.Bytes)
            return; // Each host counts that much for any update.
        if (replica.Pending is { IsOpaque: true })
            replicas.ForeseeGrowth(replica, entry, growth);
        foreach (var peer in replica.Orderer!.Peers)
        {
            if (!_holes.TryGetValue(peer.Host, out var holes))
                _holes.Add(peer.Host, holes = new());
            holes.Add(replica, entry.Sequence, _sent[peer.Host], growth - entry.Bytes);
        }
    }

    /// <summary>Bytes that a change may add to each host, to an upper bound.</summary>
    /// <param name="growthBytes">As <see cref="ContentVerdict"/> has them.</param>
    public static long DemandOf(ContentOp op, long growthBytes) => op is ContentOp.CreateSection
        ? LogEntry.OverheadBytes + growthBytes
        : Math.Max(LogEntry.OverheadBytes + op.DataBytes, growthBytes);

    /// <summary>The holes that one host's credit may not reflect yet. It sees those of a long vector only when it applies that.</summary>
    private sealed class HolesUnderway
    {
        private readonly Queue<(Replica Replica, long Sequence, long Sent, long Bytes)> _updates = [];
        private long _bytes;

        /// <param name="sent">The bytes of all updates that the host was sent, up to this one.</param>
        public void Add(Replica replica, long sequence, long sent, long bytes)
        {
            _updates.Enqueue((replica, sequence, sent, bytes));
            _bytes += bytes;
        }

        /// <summary>Forgets the updates that the host has received, and that are applied here.</summary>
        public long Beyond(long received)
        {
            while (_updates.TryPeek(out var oldest) && oldest.Sent <= received
                && (oldest.Replica.Orderer is null || oldest.Replica.Mark >= oldest.Sequence))
                _bytes -= _updates.Dequeue().Bytes;
            return _bytes;
        }
    }
}
