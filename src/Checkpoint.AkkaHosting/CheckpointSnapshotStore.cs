using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Checkpoint.Client.Connection;
using Envelope = Akka.Persistence.Serialization.Snapshot;

namespace Checkpoint.Client;

/// <summary>
/// Akka's snapshot store in one checkpoint. A snapshot is the section <c>SEQUENCE/ID</c>, in Akka's own envelope. It is listed in a
/// <see cref="SnapshotIndex"/> before it is written, and until after it is deleted. So a crash leaves at most an entry without a section,
/// which a load skips.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "An actor disposes of its fields in PostStop.")]
internal sealed class CheckpointSnapshotStore : SnapshotStore
{
    /// <summary>The limit per actor, since each save rewrites that actor's index.</summary>
    private const int SnapshotsMax = 10_000;

    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = Timeout.InfiniteTimeSpan,
        MaxSections = uint.MaxValue,
        MaxSectionSize = 64 << 20,
        MaxSectionIdSize = 2048,
    };

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly NamedTurns _turns = new();
    private readonly OwnCheckpoint _checkpoint;

    public CheckpointSnapshotStore(Config config) =>
        _checkpoint = new(_system.GetCheckpointClient(), config.GetString("name") is { Length: > 0 } name ? name : $"akka-snapshots-{_system.Name}", Attributes);

    protected override async Task<SelectedSnapshot?> LoadAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        var index = new SnapshotIndex(_checkpoint, persistenceId);
        using var turn = await _turns.WaitAsync(index.Id, cancellationToken).ConfigureAwait(false);
        var entries = await index.ReadAsync(cancellationToken).ConfigureAwait(false);
        foreach (var entry in entries.Where(entry => Matches(criteria, entry)).Reverse())
            if (await _checkpoint.TryReadAsync(SectionOf(entry), cancel: cancellationToken).ConfigureAwait(false) is { } bytes)
                return new(entry, _system.Serialization.FindSerializerForType(typeof(Envelope)).FromBinary<Envelope>(bytes.ToArray()).Data);
        return null;
    }

    protected override async Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var bytes = _system.Serialization.Serialize(new Envelope(snapshot));
        var index = new SnapshotIndex(_checkpoint, metadata.PersistenceId);
        using var turn = await _turns.WaitAsync(index.Id, cancellationToken).ConfigureAwait(false);
        await index.ChangeAsync(Add, cancellationToken).ConfigureAwait(false);
        await _checkpoint.SetAsync(SectionOf(metadata), bytes, cancel: cancellationToken).ConfigureAwait(false);

        void Add(List<SnapshotMetadata> entries)
        {
            entries.RemoveAll(entry => entry.SequenceNr == metadata.SequenceNr);
            if (entries.Count >= SnapshotsMax)
                throw new InvalidOperationException($"{metadata.PersistenceId} has {SnapshotsMax} snapshots, which is the limit: delete old ones with DeleteSnapshots.");
            entries.Add(metadata);
        }
    }

    /// <summary>An actor's <c>DeleteSnapshot</c> gives no time.</summary>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) => DeleteAsync(
        metadata.PersistenceId, new(metadata.SequenceNr, metadata.Timestamp == default ? DateTime.MaxValue : metadata.Timestamp, metadata.SequenceNr), cancellationToken);

    protected override async Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        var index = new SnapshotIndex(_checkpoint, persistenceId);
        using var turn = await _turns.WaitAsync(index.Id, cancellationToken).ConfigureAwait(false);
        var chosen = (await index.ReadAsync(cancellationToken).ConfigureAwait(false)).Where(entry => Matches(criteria, entry)).ToHashSet();
        foreach (var entry in chosen)
            await _checkpoint.TryDeleteSectionAsync(SectionOf(entry), cancel: cancellationToken).ConfigureAwait(false);
        await index.ChangeAsync(entries => entries.RemoveAll(chosen.Contains), cancellationToken).ConfigureAwait(false);
    }

    protected override void PostStop() => _ = _checkpoint.DisposeAsync().AsTask();

    private static SectionId SectionOf(SnapshotMetadata entry) => new($"{entry.SequenceNr}/{entry.PersistenceId}");

    private static bool Matches(SnapshotSelectionCriteria criteria, SnapshotMetadata entry) =>
        entry.SequenceNr >= criteria.MinSequenceNr && entry.SequenceNr <= criteria.MaxSequenceNr
        && entry.Timestamp >= criteria.MinTimestamp.GetValueOrDefault() && entry.Timestamp <= criteria.MaxTimeStamp;
}
