using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch.SysMsg;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Checkpoint.Client.Connection;
using Envelope = Akka.Persistence.Serialization.Snapshot;

namespace Checkpoint.Client;

/// <summary>
/// Akka's snapshot store in one checkpoint. A snapshot is the section <c>SEQUENCE/ID</c>, in Akka's own envelope. One transaction
/// changes it together with the actor's <see cref="SnapshotIndex"/>, which also fences off a former <see cref="ActorIncarnation"/>.
/// Every operation is idempotent, and is repeated after a failover until Akka's circuit breaker cancels it.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "An actor disposes of its fields in PostStop.")]
internal sealed class CheckpointSnapshotStore : SnapshotStore
{
    /// <summary>The limit per actor, since each save rewrites that actor's index.</summary>
    private const int SnapshotsMax = 10_000;

    private const int LargeBytes = 1 << 20;

    private const int ChangesAtOnce = 64;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = Timeout.InfiniteTimeSpan,
        MaxSections = uint.MaxValue,
        MaxSectionSize = 64 << 20,
        MaxSectionIdSize = 2048,
    };

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly NamedTurns _turns = new();

    /// <summary>The process may end when this phase times out, and the application's actors use some of its time.</summary>
    private readonly TimeSpan _stopLimit =
        CoordinatedShutdown.Get(Context.System).Timeout(CoordinatedShutdown.PhaseActorSystemTerminate) / 2;

    /// <summary>Large snapshots are sent one at a time, so that a recovery or another call waits behind at most one.</summary>
    private readonly SemaphoreSlim _large = new(1);

    /// <summary>
    /// Other saves and deletions wait here. When all actors save at once, they would otherwise overflow the client's queue, which
    /// recoveries and the application's own calls need too.
    /// </summary>
    private readonly SemaphoreSlim _small = new(ChangesAtOnce);

    /// <summary>Akka calls for the deletion of a failed save with that very object, which tells the call from an actor's own.</summary>
    private readonly ConditionalWeakTable<SnapshotMetadata, SaveSnapshotFailure> _failedSaves = [];

    /// <summary>The actors that have recovered from this store. An entry goes with its actor.</summary>
    private readonly ConditionalWeakTable<IActorRef, ActorIncarnation> _incarnations = [];

    /// <summary>Who has asked for the present operation. Akka does not pass that on.</summary>
    private readonly AsyncLocal<IActorRef> _asker = new();

    private readonly ConcurrentDictionary<Task, bool> _changes = [];
    private readonly OwnCheckpoint _checkpoint;
    private readonly OwnerStart _start;

    /// <summary>The last failure for lack of a host, unless an operation has got an answer since.</summary>
    private volatile CheckpointException? _outage;

    /// <summary>Keeps the incarnations of this node in order when its clock is set back.</summary>
    private long _lastBegan;

    public CheckpointSnapshotStore(Config config)
    {
        _checkpoint = new(_system.GetCheckpointClient(), config.GetString("name") is { Length: > 0 } name ? name : $"akka-snapshots-{_system.Name}", Attributes);
        _start = new(_system.GetCheckpointClient(), _checkpoint.Name, cancel => _checkpoint.GetStatusAsync(cancel).AsTask());
    }

    /// <summary>Akka's own check looks only at the circuit breaker, which stays closed here.</summary>
    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(CancellationToken cancellationToken = default) =>
        _outage is { } outage
            ? Task.FromResult(new PersistenceHealthCheckResult(PersistenceHealthStatus.Degraded, outage.Message, outage))
            : base.CheckHealthAsync(cancellationToken);

    protected override bool AroundReceive(Receive receive, object message)
    {
        _asker.Value = Sender;
        try
        {
            return base.AroundReceive(receive, message);
        }
        finally
        {
            _asker.Value = ActorRefs.Nobody;
        }
    }

    protected override bool ReceivePluginInternal(object message)
    {
        if (message is SaveSnapshotFailure failure)
            _failedSaves.AddOrUpdate(failure.Metadata, failure);
        if (message is not TerminationHook)
            return base.ReceivePluginInternal(message);
        _ = FinishAsync(Self);
        return true;
    }

    protected override async Task<SelectedSnapshot?> LoadAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        // An actor recovers first, and may later read the snapshots of others.
        var incarnation = NewIncarnation(persistenceId);
        if (!_incarnations.TryGetValue(_asker.Value!, out var earlier) || earlier.PersistenceId == persistenceId)
            _incarnations.AddOrUpdate(_asker.Value!, incarnation);

        SelectedSnapshot? found = null;
        await RepeatAsync(persistenceId, TryFindAsync, limit: null, cancellationToken).ConfigureAwait(false);
        return found;

        async Task<bool> TryFindAsync(SnapshotIndex index)
        {
            incarnation.Succeed(index);
            foreach (var entry in index.Entries.Where(entry => Matches(criteria, entry)).Reverse())
            {
                if (await _checkpoint.TryReadAsync(SectionOf(entry), cancel: cancellationToken).ConfigureAwait(false) is { } bytes)
                {
                    var serializer = _system.Serialization.FindSerializerForType(typeof(Envelope));
                    found = new(entry, serializer.FromBinary<Envelope>(bytes.ToArray()).Data);
                    return true;
                }

                // Either another node has just replaced the snapshot, or an earlier release has listed it and then failed to write it.
                var present = await SnapshotIndex.ReadAsync(_checkpoint, persistenceId, cancellationToken).ConfigureAwait(false);
                if (present.Position != index.Position)
                    return false;
            }

            return true;
        }
    }

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var incarnation = IncarnationOfAsker(metadata.PersistenceId);
        return ChangeAsync($"save a snapshot of {metadata.PersistenceId}", () =>
        {
            var bytes = _system.Serialization.Serialize(new Envelope(snapshot));
            var limit = bytes.Length >= LargeBytes ? _large : _small;
            return RepeatAsync(metadata.PersistenceId, index => TryWriteAsync(index, bytes), limit, cancellationToken);
        });

        async Task<bool> TryWriteAsync(SnapshotIndex index, byte[] bytes)
        {
            incarnation.ThrowIfReplaced(index);
            index.Entries.RemoveAll(entry => entry.SequenceNr == metadata.SequenceNr);
            if (index.Entries.Count >= SnapshotsMax)
            {
                throw new InvalidOperationException(
                    $"{metadata.PersistenceId} has {SnapshotsMax} snapshots, which is the limit: delete old ones with DeleteSnapshots.");
            }

            index.Entries.Add(metadata);
            index.Writer = incarnation.Rank;
            var save = index.ToTransaction().Set(SectionOf(metadata), bytes);
            return await _checkpoint.TryCommitAsync(save, cancellationToken).ConfigureAwait(false);
        }
    }

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken)
    {
        // A failed save leaves nothing half done, and its sequence number may be that of the actor's only snapshot.
        var isOfFailedSave = _failedSaves.Remove(metadata);
        if (isOfFailedSave)
            return Task.CompletedTask;

        // An actor's DeleteSnapshot gives no time.
        var latest = metadata.Timestamp == default ? DateTime.MaxValue : metadata.Timestamp;
        return DeleteAsync(metadata.PersistenceId, new(metadata.SequenceNr, latest, metadata.SequenceNr), cancellationToken);
    }

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        var incarnation = IncarnationOfAsker(persistenceId);
        return ChangeAsync(
            $"delete snapshots of {persistenceId}", () => RepeatAsync(persistenceId, TryRemoveAsync, _small, cancellationToken));

        async Task<bool> TryRemoveAsync(SnapshotIndex index)
        {
            var chosen = index.Entries.FindAll(entry => Matches(criteria, entry));
            if (chosen is [])
                return true;
            incarnation.ThrowIfReplaced(index);
            index.Entries.RemoveAll(entry => Matches(criteria, entry));
            var deletion = index.ToTransaction();
            foreach (var entry in chosen)
                deletion.Delete(SectionOf(entry));
            return await _checkpoint.TryCommitAsync(deletion, cancellationToken).ConfigureAwait(false);
        }
    }

    protected override void PreStart()
    {
        // A plain stop would overtake what actors have sent from their PostStop. The hook is a message, and waits in line behind it.
        _system.SystemGuardian.Tell(RegisterTerminationHook.Instance);
        _ = _start.StartAsync(CancellationToken.None);
    }

    protected override void PostStop()
    {
        _start.Dispose();
        _ = _checkpoint.DisposeAsync().AsTask();
    }

    private static SectionId SectionOf(SnapshotMetadata entry) => new($"{entry.SequenceNr}/{entry.PersistenceId}");

    private static bool Matches(SnapshotSelectionCriteria criteria, SnapshotMetadata entry) =>
        entry.SequenceNr >= criteria.MinSequenceNr && entry.SequenceNr <= criteria.MaxSequenceNr
        && entry.Timestamp >= criteria.MinTimestamp.GetValueOrDefault() && entry.Timestamp <= criteria.MaxTimeStamp;

    private ActorIncarnation NewIncarnation(string persistenceId)
    {
        var now = TimeProvider.System.GetUtcNow().UtcTicks;
        _lastBegan = Math.Max(now, _lastBegan + 1);
        return new(persistenceId, _lastBegan);
    }

    /// <summary>Each request of an asker that has not recovered counts as a new incarnation.</summary>
    private ActorIncarnation IncarnationOfAsker(string persistenceId) =>
        _incarnations.TryGetValue(_asker.Value!, out var known) && known.PersistenceId == persistenceId
            ? known
            : NewIncarnation(persistenceId);

    /// <summary>Lets the actor system end when all changes have.</summary>
    private async Task FinishAsync(IActorRef self)
    {
        var all = Task.WhenAll(_changes.Keys);
        await all.WaitAsync(_stopLimit, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var left = _changes.Keys.Count(change => !change.IsCompleted);
        if (left > 0)
            _system.Log.Warning("The snapshot store stops after {0}, and {1} saves or deletions may not have been made.", _stopLimit, left);
        _system.SystemGuardian.Tell(TerminationHookDone.Instance, self);
    }

    /// <summary>Runs a save or a deletion that <see cref="FinishAsync"/> waits for.</summary>
    private async Task ChangeAsync(string what, Func<Task> change)
    {
        var running = LoggedAsync();
        _changes[running] = true;
        try
        {
            await running.ConfigureAwait(false);
        }
        finally
        {
            _changes.TryRemove(running, out _);
        }

        // The actor may have stopped, and then nobody gets the answer.
        async Task LoggedAsync()
        {
            try
            {
                await change().ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                _system.Log.Warning("The snapshot store failed to {0}: {1}", what, failure.Message);
                throw;
            }
        }
    }

    /// <summary>The operations of one actor run in their order. Each keeps its turn while it is repeated.</summary>
    /// <param name="operation">Gets the actor's index, and returns false if another node has changed that since.</param>
    /// <param name="limit">Null for a load, because Akka limits the number of recoveries.</param>
    private async Task RepeatAsync(
        string persistenceId, Func<SnapshotIndex, Task<bool>> operation, SemaphoreSlim? limit, CancellationToken cancel)
    {
        using var turn = await _turns.WaitAsync(SnapshotIndex.IdOf(persistenceId), cancel).ConfigureAwait(false);
        if (limit is not null)
            await limit.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            await UntilDoneAsync(persistenceId, operation, cancel).ConfigureAwait(false);
        }
        finally
        {
            limit?.Release();
        }
    }

    private async Task UntilDoneAsync(string persistenceId, Func<SnapshotIndex, Task<bool>> operation, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                var index = await SnapshotIndex.ReadAsync(_checkpoint, persistenceId, cancel).ConfigureAwait(false);
                var isDone = await operation(index).ConfigureAwait(false);
                _outage = null;
                if (isDone)
                    return;
            }
            catch (CheckpointException outage) when (outage.Status.IsOutage())
            {
                _outage = outage;
                _system.Log.Info("Repeating a snapshot operation of {0}: {1}", persistenceId, outage.Reason);
                await Task.Delay(RetryPause, TimeProvider.System, cancel).ConfigureAwait(false);
            }
        }
    }
}
