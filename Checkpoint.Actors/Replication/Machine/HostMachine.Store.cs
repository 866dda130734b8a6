using System.Collections.Immutable;
using System.Globalization;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>The additional work of a host that has a store.</content>
public sealed partial class HostMachine
{
    private readonly LoadedStore _loaded;
    private readonly Barriers _barriers;

    /// <summary>Null on a host without a store.</summary>
    private readonly Saver? _saver;

    /// <summary>The stores that a restore waits for. Internal, because the simulation checks it.</summary>
    internal ImmutableArray<RequiredStore> MissingStores =>
        _saver is null ? [] : _keeper.Current is null ? AwaitedStores() : _recovery.Missing;

    private SessionProtocol.StoreFigures? StoreFigures => _saver is { } saver
        ? new(
            saver.Size.Checkpoints,
            saver.Size.Bytes,
            saver.Lag,
            IsFailing: saver.Failure is not null || saver.Lag > _context.Options.SaveLagMax,
            MissingStores.Length)
        : null;

    private Alarm? StoreMissing()
    {
        if (MissingStores is not { IsEmpty: false } missing)
            return null;
        var nodes = string.Join(' ', missing.Select(required => required.Node).Distinct());
        var places = string.Join(", ", missing.Select(required => $"{required.Node} (last at {required.Host.Address})").Distinct());
        return new(
            Alarm.StoreMissing,
            $"the restore waits for the store of {places}, which may have the newest content",
            $"start each with its store. If a store is lost for good: checkpoint force {nodes} --yes",
            [.. missing.Select(required => required.Host with { Address = required.Node })]);
    }

    private Alarm? StoreFailing() => StoreFigures is { IsFailing: true } figures
        ? new(
            Alarm.StoreFailing,
            string.Create(CultureInfo.InvariantCulture, $"the store is {figures.Lag / (double)AisTime.NanosecondsPerSecond:0.0} s behind: {_saver!.Failure ?? "the disk is too slow, or hangs"}"),
            "make room on its disk, or repair it. Until then do not stop all hosts: the newest content is only in memory",
            [])
        : null;

    /// <summary>
    /// The missing stores before this host is in a view: those of the last view's hosts that are silent but not known to be dead.
    /// </summary>
    private ImmutableArray<RequiredStore> AwaitedStores()
    {
        if (_keeper.Latest is not { } view)
            return [];
        var recently = _context.Now - _context.Options.HeardLately;
        return [.. view.RequiredStores.Where(store => view.Contains(store.Host) && IsSilent(store.Host))];

        bool IsSilent(HostId host) => !_heartbeats.IsDead(host) && !_heartbeats.SaidSince(host, recently);
    }

    /// <summary>
    /// Handles the hosts that <c>checkpoint force</c> names. A missing store is named by its node and the uid of its last host.
    /// </summary>
    /// <returns>The hosts that are to count as dead.</returns>
    private List<HostId> GiveUpStores(IReadOnlyList<HostId> named)
    {
        List<HostId> dead = [];
        foreach (var host in named)
        {
            if (MissingStores.FirstOrDefault(required => required.Node == host.Address && required.Host.Uid == host.Uid) is not { } missing)
            {
                dead.Add(host);
                continue;
            }

            _keeper.RequiredStores.GiveUp(missing);
            _context.Log(MachineOutput.LogLevel.Warning, $"An operator has given up the store of {missing.Node}.");
            if (_keeper.Current is null)
                dead.Add(missing.Host);
        }

        return dead;
    }

    private void ConnectStore(Saver saver)
    {
        _replicas.Saver = saver;
        _keeper.RequiredStores.Own = () => _loaded.Metadata;
        _quota.IsStoreFailing = () => saver.Failure is not null;
        _barriers.AskOwn = (replica, sequence) => saver.OnAsked(_context.Self, replica, sequence);
    }

    private void OnStoreStarted(Saver saver)
    {
        saver.OnStarted();
        if (StoreMissing() is { } alarm)
            _context.Log(MachineOutput.LogLevel.Warning, $"{alarm.What}: {alarm.Advice}");
        else
            _context.Out(new MachineOutput.Publish(new ReplicaAgentProtocol.KnowsAll(_keeper.Number)));
    }

    /// <summary>A save request also implies that the update is committed.</summary>
    private void OnSave(HostId from, HostMessage.Save save)
    {
        if (_replicas.Find(save.Incarnation) is { IsFull: true, Orderer: null } follower)
            _replicas.Advance(follower, save.Sequence);
        if (_replicas.Find(save.Incarnation) is { } replica)
            _saver?.OnAsked(from, replica, save.Sequence);
    }
}
