using System.Data.Common;
using Akka.Event;
using Checkpoint.Actors.Existence;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Losses;

/// <summary>Loss records in a SQLite or PostgreSQL journal. It owns the connection.</summary>
internal sealed class SqlLossJournal(DbConnection connection, TimeProvider clock, ILoggingAdapter log) : ILossJournal
{
    private readonly LossRecordTable _table = new(connection, clock);

    public Task ListAsync(bool includesLost, Action<CheckpointLife, CheckpointName> found, CancellationToken stop) =>
        new JournalCheckpoints(connection, AisTime.Now(clock), log).ReadAsync(includesLost, found, stop);

    public Task<(long Sequence, LossRecord? Record)> ReadAsync(CancellationToken stop) => _table.ReadAsync(stop);

    public Task AppendIfAbsentAsync(long sequence, LossRecord record, CancellationToken stop) =>
        _table.AppendIfAbsentAsync(sequence, record, stop);

    public ValueTask DisposeAsync() => connection.DisposeAsync();
}
