using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Checkpoint.Client.Connection;
using Envelope = Akka.Persistence.Serialization.Snapshot;

namespace Checkpoint.Client;

/// <summary>
/// Akka's snapshot store in one checkpoint. A snapshot is the section <c>SEQUENCE/ID</c>, in Akka's own envelope. It is listed in a
/// <see cref="SnapshotIndex"/> before it is written, and until after it is deleted. So a crash leaves at most an entry without a section,
/// which a load skips. Every operation is idempotent, and is repeated after a failover until Akka's circuit breaker cancels it.
/// A save that fails leaves either its own snapshot, or the earlier one with that sequence number.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "An actor disposes of its fields in PostStop.")]
internal sealed class CheckpointSnapshotStore : SnapshotStore
{
    /// <summary>The limit per actor, since each save rewrites that actor's index.</summary>
    private const int SnapshotsMax = 10_000;

    private const int LargeBytes = 1 << 20;

    private const int ChangesAtOnce = 64;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a stopping store waits for its saves. Akka gives its whole termination 10 s.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = Timeout.InfiniteTimeSpan,
        MaxSections = uint.MaxValue,
        MaxSectionSize = 64 << 20,
        MaxSectionIdSize = 2048,
    };

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly NamedTurns _turns = new();

    /// <summary>Large snapshots are sent one at a time, so that a recovery or another call waits behind at most one.</summary>
    private readonly SemaphoreSlim _large = new(1);

    /// <summary>
    /// Other saves and deletions wait here. When all actors save at once, they would otherwise overflow the client's queue, which
    /// recoveries and the application's own calls need too.
    /// </summary>
    private readonly SemaphoreSlim _small = new(ChangesAtOnce);

    /// <summary>Akka calls for the deletion of a failed save with that very object, which tells the call from an actor's own.</summary>
    private readonly ConditionalWeakTable<SnapshotMetadata, SaveSnapshotFailure> _failedSaves = [];

    private readonly ConcurrentDictionary<Task, bool> _saves = [];
    private readonly OwnCheckpoint _checkpoint;
    private readonly OwnerStart _start;

    /// <summary>The last failure for lack of a host, unless an operation has got an answer since.</summary>
    private volatile CheckpointException? _outage;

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

    protected override bool ReceivePluginInternal(object message)
    {
        if (message is SaveSnapshotFailure failure)
            _failedSaves.AddOrUpdate(failure.Metadata, failure);
        return base.ReceivePluginInternal(message);
    }

    protected override async Task<SelectedSnapshot?> LoadAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        SelectedSnapshot? found = null;
        await RepeatAsync(persistenceId, FindAsync, limit: null, cancellationToken).ConfigureAwait(false);
        return found;

        async Task FindAsync(SnapshotIndex index)
        {
            var entries = await index.ReadAsync(cancellationToken).ConfigureAwait(false);
            foreach (var entry in entries.Where(entry => Matches(criteria, entry)).Reverse().TakeWhile(_ => found is null))
                if (await _checkpoint.TryReadAsync(SectionOf(entry), cancel: cancellationToken).ConfigureAwait(false) is { } bytes)
                    found = new(entry, _system.Serialization.FindSerializerForType(typeof(Envelope)).FromBinary<Envelope>(bytes.ToArray()).Data);
        }
    }

    protected override async Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var bytes = _system.Serialization.Serialize(new Envelope(snapshot));
        var limit = bytes.Length >= LargeBytes ? _large : _small;
        var save = RepeatAsync(metadata.PersistenceId, WriteAsync, limit, cancellationToken);
        _saves[save] = true;
        try
        {
            await save.ConfigureAwait(false);
        }
        finally
        {
            _saves.TryRemove(save, out _);
        }

        async Task WriteAsync(SnapshotIndex index)
        {
            var listed = metadata;
            await index.ChangeAsync(entries => listed = List(entries, metadata), cancellationToken).ConfigureAwait(false);
            await _checkpoint.SetAsync(SectionOf(metadata), bytes, cancel: cancellationToken).ConfigureAwait(false);

            // An earlier snapshot with this sequence number keeps its time for as long as it is there.
            if (listed.Timestamp != metadata.Timestamp)
                await index.ChangeAsync(Replace, cancellationToken).ConfigureAwait(false);
        }

        void Replace(List<SnapshotMetadata> entries)
        {
            entries.RemoveAll(entry => entry.SequenceNr == metadata.SequenceNr);
            entries.Add(metadata);
        }
    }

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken)
    {
        var isOfFailedSave = _failedSaves.Remove(metadata);
        if (isOfFailedSave)
            return UnlistIfAbsentAsync(metadata, cancellationToken);

        // An actor's DeleteSnapshot gives no time.
        var latest = metadata.Timestamp == default ? DateTime.MaxValue : metadata.Timestamp;
        return DeleteAsync(metadata.PersistenceId, new(metadata.SequenceNr, latest, metadata.SequenceNr), cancellationToken);
    }

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        return RepeatAsync(persistenceId, RemoveAsync, _small, cancellationToken);

        async Task RemoveAsync(SnapshotIndex index)
        {
            var chosen = (await index.ReadAsync(cancellationToken).ConfigureAwait(false)).Where(entry => Matches(criteria, entry)).ToHashSet();
            foreach (var entry in chosen)
                await _checkpoint.TryDeleteSectionAsync(SectionOf(entry), cancel: cancellationToken).ConfigureAwait(false);
            await index.ChangeAsync(entries => entries.RemoveAll(chosen.Contains), cancellationToken).ConfigureAwait(false);
        }
    }

    protected override void PreStart() => _ = _start.StartAsync(CancellationToken.None);

    protected override void PostStop()
    {
        // Actors that have not waited for their answers are gone, and the process may end with the actor system.
        var haveEnded = Task.WhenAny(Task.WhenAll(_saves.Keys)).Wait(StopLimit);
        if (!haveEnded)
            _system.Log.Warning("The snapshot store stops, and {0} snapshots may not have been saved.", _saves.Count);
        _start.Dispose();
        _ = _checkpoint.DisposeAsync().AsTask();
    }

    private static SectionId SectionOf(SnapshotMetadata entry) => new($"{entry.SequenceNr}/{entry.PersistenceId}");

    private static bool Matches(SnapshotSelectionCriteria criteria, SnapshotMetadata entry) =>
        entry.SequenceNr >= criteria.MinSequenceNr && entry.SequenceNr <= criteria.MaxSequenceNr
        && entry.Timestamp >= criteria.MinTimestamp.GetValueOrDefault() && entry.Timestamp <= criteria.MaxTimeStamp;

    /// <returns>The entry with the snapshot's sequence number, which is added if there is none.</returns>
    private static SnapshotMetadata List(List<SnapshotMetadata> entries, SnapshotMetadata snapshot)
    {
        if (entries.Find(entry => entry.SequenceNr == snapshot.SequenceNr) is { } earlier)
            return earlier;
        if (entries.Count >= SnapshotsMax)
        {
            throw new InvalidOperationException(
                $"{snapshot.PersistenceId} has {SnapshotsMax} snapshots, which is the limit: delete old ones with DeleteSnapshots.");
        }

        entries.Add(snapshot);
        return snapshot;
    }

    /// <summary>Cleans up after a failed save. It deletes no section, because that may be the actor's only snapshot.</summary>
    private Task UnlistIfAbsentAsync(SnapshotMetadata failed, CancellationToken cancel)
    {
        return RepeatAsync(failed.PersistenceId, UnlistAsync, _small, cancel);

        async Task UnlistAsync(SnapshotIndex index)
        {
            // This write changes nothing. A read could overtake the unanswered write of the snapshot.
            var exists = await _checkpoint.TrySetExpirationAsync(SectionOf(failed), null, cancel: cancel).ConfigureAwait(false);
            if (!exists)
                await index.ChangeAsync(entries => entries.RemoveAll(IsOfFailedSave), cancel).ConfigureAwait(false);
        }

        bool IsOfFailedSave(SnapshotMetadata entry) => entry.SequenceNr == failed.SequenceNr;
    }

    /// <summary>The operations of one actor run in their order. Each keeps its turn while it is repeated.</summary>
    /// <param name="limit">Null for a load, because Akka limits the number of recoveries.</param>
    private async Task RepeatAsync(
        string persistenceId, Func<SnapshotIndex, Task> operation, SemaphoreSlim? limit, CancellationToken cancel)
    {
        var index = new SnapshotIndex(_checkpoint, persistenceId);
        using var turn = await _turns.WaitAsync(index.Id, cancel).ConfigureAwait(false);
        if (limit is not null)
            await limit.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            await UntilDoneAsync(persistenceId, () => operation(index), cancel).ConfigureAwait(false);
        }
        finally
        {
            limit?.Release();
        }
    }

    private async Task UntilDoneAsync(string persistenceId, Func<Task> operation, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                await operation().ConfigureAwait(false);
                _outage = null;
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
