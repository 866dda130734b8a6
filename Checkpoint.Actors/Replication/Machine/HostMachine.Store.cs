using System.Collections.Immutable;
using System.Globalization;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>What a host with a store does besides.</content>
public sealed partial class HostMachine
{
    private readonly StoreOffers _offers;
    private readonly Barriers _barriers;

    /// <summary>Null on a host without a store.</summary>
    private readonly Saver? _saver;

    /// <summary>For those who judge.</summary>
    internal ImmutableArray<Keeper> MissingStores => _saver is null ? [] : _keeper.Current is null ? AwaitedStores() : _recovery.Missing;

    private SessionProtocol.StoreFigures? StoreFigures =>
        _saver is { } saver ? new(saver.Size.Copies, saver.Size.Bytes, saver.Lag, saver.Failure is not null || saver.Lag > _context.Options.SaveLagMax, MissingStores.Length) : null;

    private Alarm? StoreMissing()
    {
        if (MissingStores is not { IsEmpty: false } missing)
            return null;
        var nodes = string.Join(' ', missing.Select(keeper => keeper.Node).Distinct());
        var places = string.Join(", ", missing.Select(keeper => $"{keeper.Node} (last at {keeper.Host.Address})").Distinct());
        return new(
            Alarm.StoreMissing,
            $"the restore waits for the store of {places}, which may have the newest content",
            $"start each with its store. If a store is lost for good: checkpoint force {nodes} --yes",
            [.. missing.Select(keeper => keeper.Host with { Address = keeper.Node })]);
    }

    private Alarm? StoreFailing() => StoreFigures is { IsFailing: true } figures
        ? new(
            Alarm.StoreFailing,
            string.Create(CultureInfo.InvariantCulture, $"the store is {figures.Lag / (double)AisTime.NanosecondsPerSecond:0.0} s behind: {_saver!.Failure ?? "the disk is too slow, or hangs"}"),
            "make room on its disk, or repair it. Until then do not stop all hosts: the newest content is only in memory",
            [])
        : null;

    /// <summary>Before this host is in a view: the stores of the last view's hosts that are silent, and not known to be dead.</summary>
    private ImmutableArray<Keeper> AwaitedStores() =>
    [
        .. _keeper.Latest?.Keepers.Where(keeper => _keeper.Latest.Contains(keeper.Host) && !_heartbeats.IsDead(keeper.Host)
            && !_heartbeats.SaidSince(keeper.Host, _context.Now - _context.Options.HeardLately)) ?? [],
    ];

    /// <summary>An alarm names a missing store by its node's name and the uid of its last run.</summary>
    /// <returns>The hosts that are to count as dead.</returns>
    private List<HostId> GiveUpStores(IReadOnlyList<HostId> named)
    {
        List<HostId> dead = [];
        foreach (var host in named)
        {
            if (MissingStores.FirstOrDefault(keeper => keeper.Node == host.Address && keeper.Host.Uid == host.Uid) is not { } missing)
            {
                dead.Add(host);
                continue;
            }

            _keeper.Keepers.GiveUp(missing);
            _context.Log(MachineOutput.LogLevel.Warning, $"An operator has given up the store of {missing.Node}.");
            if (_keeper.Current is null)
                dead.Add(missing.Host);
        }

        return dead;
    }

    private void ConnectStore(Saver saver)
    {
        _replicas.Saver = saver;
        _keeper.Keepers.Own = () => _offers.Standing;
        _quota.IsStoreFailing = () => saver.Failure is not null;
        _barriers.AskOwn = (replica, sequence) => saver.OnAsked(_context.Self, replica, sequence);
    }

    private void OnStoreStarted(Saver saver)
    {
        saver.OnStarted();
        if (StoreMissing() is { } alarm)
            _context.Log(MachineOutput.LogLevel.Warning, $"{alarm.What}: {alarm.Cure}");
        else
            _context.Out(new MachineOutput.Publish(new ReplicaAgentProtocol.KnowsAll(_keeper.Number)));
    }

    /// <summary>That somebody waits for the disk also says that the update is committed.</summary>
    private void OnSave(HostId from, HostMessage.Save save)
    {
        if (_replicas.Find(save.Incarnation) is { IsFull: true, Orderer: null } follower)
            _replicas.Advance(follower, save.Sequence);
        if (_replicas.Find(save.Incarnation) is { } replica)
            _saver?.OnAsked(from, replica, save.Sequence);
    }
}
