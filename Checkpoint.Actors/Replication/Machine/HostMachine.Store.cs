using System.Collections.Immutable;
using System.Globalization;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>The additional work of a host that has a store.</content>
public sealed partial class HostMachine
{
    private const string OutsiderAdvice = "this host has never been in this cluster. Start the cluster's hosts; "
        + "if they are not yours or are all lost, give this host another checkpoint.journal, such as its own etcd.prefix";

    private readonly LoadedStore _loaded;
    private readonly Barriers _barriers;

    /// <summary>Null on a host without a store.</summary>
    private readonly Saver? _saver;

    /// <summary>The stores that a restore waits for. Internal, because the simulation checks it.</summary>
    internal ImmutableArray<RequiredStore> MissingStores =>
        _saver is null ? [] : _keeper.Current is null ? AwaitedStores().RemoveAll(IsOwn) : _recovery.Missing;

    /// <summary>It has no content to go on with, so all that it could do by force is to evict hosts that it cannot reach.</summary>
    private bool IsOutsider => _keeper is { Current: null, Latest: { } view } && _loaded.Metadata is { WrittenInView: 0 }
        && !view.Hosts.Any(host => host.Address == _context.Self.Address);

    /// <summary>Internal, because the simulation checks it.</summary>
    internal SessionProtocol.StoreFigures? StoreFigures => _saver is { } saver
        ? new(
            saver.Size.Checkpoints,
            saver.Size.Bytes,
            saver.Lag,
            IsFailing: (saver.Failure ?? saver.Redo.Failure) is not null || saver.Lag > _context.Options.SaveLagMax,
            MissingStores.Length)
        : null;

    private Alarm? StoreMissing()
    {
        if (MissingStores is not { IsEmpty: false } missing)
            return null;
        var nodes = string.Join(' ', missing.Select(required => required.Node).Distinct());
        var places = string.Join(", ", missing.Select(required => $"{required.Node} (last at {required.Host.Address})").Distinct());
        var running = _keeper.Current?.RequiredStores.FirstOrDefault(store =>
            _keeper.Current.Contains(store.Host) && missing.Any(required => required.Node == store.Node));
        var first = running is null ? "start each with its store, and check the network and its log"
            : missing.Contains(running) ? $"restart {running.Node}, so that it reads its store again"
            : $"{running.Node} runs with another store: check that its disk is mounted, and whether its log reports a damaged or older store";
        return new(
            Alarm.StoreMissing,
            $"the restore waits for the store of {places}, which may have the newest content",
            IsOutsider ? OutsiderAdvice : $"{first}. Only if a store is lost for good: checkpoint force {nodes} --yes",
            [.. missing.Select(required => required.NameForOperators)]);
    }

    private Alarm? AddressChanged() => _keeper.Current is null && AwaitedStores().FirstOrDefault(IsOwn) is { Host: var last }
        ? new(
            Alarm.AddressChanged,
            $"this host's store was last used at {last.Address}, by a host that is not known to have stopped",
            $"if this machine is a copy, stop this host. If only the address has changed, this loses nothing: checkpoint force {last.Address} --yes",
            [last])
        : null;

    private Alarm? LevelDiffers()
    {
        if (_replicas.OfOtherLevel.FirstOrDefault(replica => !replica.State.Unlinked)?.State is not { } state)
            return null;
        var level = state.Level.ToString().ToLowerInvariant();
        var configured = _context.Options.Levels.Of(state.Name).ToString().ToLowerInvariant();
        var others = _replicas.OfOtherLevel.Count > 1 ? $"; {_replicas.OfOtherLevel.Count} checkpoints differ in all" : "";
        return new(
            Alarm.LevelDiffers,
            $"{state.Name} keeps the store level {level} of its creation, although this host's configuration says {configured}{others}",
            "give all hosts the same checkpoint.store. To change a level, raise a short retention with 'checkpoint retention', "
                + "stop the checkpoint's programs, and run 'checkpoint export FILE NAME' and 'checkpoint import FILE --replace'",
            []);
    }

    private bool IsOwn(RequiredStore store) => store.StoreId == _loaded.Metadata?.Id;

    private Alarm? StoreFailing() => StoreFigures is { IsFailing: true } figures
        ? new(
            Alarm.StoreFailing,
            string.Create(CultureInfo.InvariantCulture, $"the store is {figures.Lag / (double)AisTime.NanosecondsPerSecond:0.0} s behind: ")
                + (_saver!.Failure ?? _saver.Redo.Failure ?? "the disk is too slow, or hangs"),
            "make room on its disk, or repair it. Until then do not stop all hosts: the newest content is only in memory",
            [])
        {
            Subject = _context.Self.Address,
        }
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

    private void GiveUp(RequiredStore missing)
    {
        _keeper.RequiredStores.GiveUp(missing);
        _context.Log(MachineOutput.LogLevel.Warning, $"An operator has given up the store of {missing.Node}.");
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
    private Handled OnSave(HostId from, HostMessage.Save save)
    {
        if (_replicas.Find(save.Incarnation) is { IsFull: true, Orderer: null } follower)
            _replicas.Advance(follower, save.Sequence);
        if (_replicas.Find(save.Incarnation) is { } replica)
            _saver?.OnAsked(from, replica, save.Sequence);
        return Handled.Yes;
    }
}
