using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>Judges which hosts hold everything.</content>
public sealed partial class HostMachine
{
    private bool _hasHeldAll;
    private bool _hasFlushed;

    internal int Protocol => _keeper.Latest?.Protocol ?? 0;

    internal SessionProtocol.NodeHosts Hosts => new(Protocol, [.. (_keeper.Current?.Hosts ?? []).Select(ReportOf)]);

    /// <summary>What this host's heartbeats say in <see cref="HostMessage.Beat.IsFull"/>.</summary>
    private bool IsFull => _keeper.HasArrived && _recovery.IsStarted && _recovery.IsFullForAll;

    private bool IsStoreBehind => _hasHeldAll && StoreFigures is { IsFailing: true };

    /// <summary>
    /// Ends this host's start. It does not wait for a store that cannot become complete without an operator, because the host must serve
    /// the unlink that may be the remedy.
    /// </summary>
    private void TellWhenFilled()
    {
        if (_hasHeldAll || !_recovery.IsStarted || !_recovery.IsFullForAll || _recovery.IsRecovering)
            return;
        if (_saver is { Failure: null } && !IsComplete(_loaded.Metadata) && !HasQuarantined(_context.Self))
        {
            if (!_hasFlushed)
                _saver.Flush();
            _hasFlushed = true;
            return;
        }

        _hasHeldAll = true;
        _context.Out(new MachineOutput.Publish(new ReplicaAgentProtocol.HoldsAll(_keeper.Number)));
    }

    private HostReport ReportOf(HostId host)
    {
        var report = new HostReport(host, _keeper.Releases.GetValueOrDefault(host), HostReadiness.Unknown);
        if (!Serves.IsServing || report.Release is null)
            return report;
        if (host == _context.Self)
            return Judge(report, IsFull, _loaded.Metadata, IsStoreBehind);
        return _heartbeats.IsBothWays(host) && _heartbeats.Of(host) is { IsDoubted: false } peer && peer.View == _keeper.Number
            ? Judge(report, peer.HasArrived, peer.Store, peer.IsStoreFailing || _delays.ReportOf(host) is { IsStoreBehind: true })
            : report;
    }

    private HostReport Judge(HostReport report, bool isFull, StoreMetadata? store, bool isStoreFailing)
    {
        if (!isFull && WithProgress(report) is var progress && (progress.CheckpointsLeft > 0 || IsComplete(store)))
            return progress;
        return report with
        {
            Readiness = HasQuarantined(report.Host) ? HostReadiness.Quarantined
                : isStoreFailing ? HostReadiness.StoreFailing
                : IsComplete(store) ? HostReadiness.Ready
                : HostReadiness.Saving,
        };
    }

    private bool IsComplete(StoreMetadata? store) => store is null || store.CompleteInView >= _keeper.Number;

    /// <summary>Between two steps. The number of other hosts that have every committed update of these checkpoints.</summary>
    internal int CopiesOf(IEnumerable<CheckpointName> names)
    {
        var replicas = names.SelectMany(_replicas.Named).Where(replica => !replica.State.Unlinked).ToList();
        return _keeper.Current?.Hosts.Count(host => host != _context.Self && HasAll(host)) ?? 0;

        bool HasAll(HostId host) => replicas.Count == 0 ? SaysFull(host) : replicas.TrueForAll(replica => Has(host, replica));

        // An idle replica counts a host as full while its snapshot is still on the way.
        bool Has(HostId host, Replica replica) =>
            replica.IsIdle ? SaysFull(host) : replica.FullHosts.Except(replica.StillBehind()).Contains(host);

        bool SaysFull(HostId host) => _heartbeats.Known(host)?.HasArrived == true;
    }

    /// <summary>Only the primary knows that of another host. If just one host has the content, it is the primary.</summary>
    private bool HasQuarantined(HostId host) =>
        _replicas.Active.Any(replica => host == _context.Self ? replica.IsSetAside : replica.Orderer?.Aside.IsKnownAt(host) == true);

    private HostReport WithProgress(HostReport report)
    {
        var (host, left, bytes) = (report.Host, 0, 0L);
        foreach (var replica in _replicas.All.Where(replica => !replica.IsJournal))
        {
            var isFull = host == _context.Self ? replica.IsFull : replica.FullHosts.Contains(host);
            var here = replica.Table?.BytesUsed ?? replica.Fill?.BytesTaken ?? 0;
            var chunksSent = replica.Orderer?.Peers.Find(peer => peer.Host == host)?.Fill?.Acked ?? 0L;
            left += isFull ? 0 : 1;
            bytes += isFull || host == _context.Self ? here : Math.Min(here, chunksSent * ContentLimits.ChunkSizeMaxBytes);
        }

        return report with { Readiness = HostReadiness.CatchingUp, CheckpointsLeft = left, BytesCopied = bytes };
    }
}
