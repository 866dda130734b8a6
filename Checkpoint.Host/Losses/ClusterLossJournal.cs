using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Journal;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Losses;

/// <summary>
/// Loss records for a journal that is kept in the cluster. Such a journal outlives its checkpoints only if it is restored from a store.
/// </summary>
internal sealed class ClusterLossJournal(CheckpointNode node, TimeProvider clock, ILoggingAdapter log) : ILossJournal
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly ClusterRegisters _registers = SystemRegisters.Of(node.System).Cluster!;

    public async Task ListAsync(bool includesLost, Action<CheckpointLife, CheckpointName> found, CancellationToken stop)
    {
        foreach (var (key, rows) in await WithoutReplicaAsync(stop))
            NewReplay().Replay(key, rows.Rows.Select(row => (row.Manifest, row.Message)), includesLost, found);
    }

    public async Task<(long Sequence, LossRecord? Record)> ReadAsync(CancellationToken stop) =>
        RegisterRows.Decode(LossRecordTable.PersistenceId, (await _registers.ReadAsync(LossRecordTable.PersistenceId)).Value).Rows is [var row]
            ? (row.Sequence, LossRecord.Decode(row.Message))
            : (0, null);

    public async Task AppendIfAbsentAsync(long sequence, LossRecord record, CancellationToken stop)
    {
        var register = await _registers.ReadAsync(LossRecordTable.PersistenceId);
        if (RegisterRows.Decode(LossRecordTable.PersistenceId, register.Value).Highest < sequence)
            await register.TryReplaceAsync(new RegisterRows(sequence, [new(sequence, 0, "", record.Encode())]).Encode(), mayExpire: false);
    }

    /// <summary>
    /// Starts the entities of lost checkpoints one at a time. Each deletes its rows, which would otherwise occupy memory forever.
    /// </summary>
    public async Task SweepAsync(CancellationToken stop)
    {
        foreach (var (key, rows) in await WithoutReplicaAsync(stop))
            if (NewReplay().StateOf(key, rows.Rows.Select(row => (row.Manifest, row.Message)), includesLost: false)?.Name is { } name
                && !ServiceCheckpoints.TreatmentOf(name).IsDisposable)
                await node.Services.Checkpoints.Ask<CheckpointProtocol.IReply>(
                    new CheckpointProtocol.Ping(name, 0, node.Services.Clock.GetTimestamp() + AisTime.FromTimeSpan(RequestTimeout)), 2 * RequestTimeout, stop);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private JournalReplay NewReplay() => new(AisTime.Now(clock), log);

    private async Task<List<(string Key, RegisterRows Rows)>> WithoutReplicaAsync(CancellationToken stop)
    {
        var keys = (await _registers.KeysAsync()).Where(key => key != LossRecordTable.PersistenceId).ToHashSet();
        var status = await node.Services.Agent.Ask<ReplicaAgentProtocol.AgentStatus>(
            new ReplicaAgentProtocol.GetAgentStatus(0), RequestTimeout, stop);
        keys.ExceptWith(status.Incarnations.Select(held => CheckpointEntityId.PersistenceIdOf(CheckpointEntityId.Of(held.Name))));
        List<(string, RegisterRows)> all = [];
        foreach (var key in keys)
            all.Add((key, RegisterRows.Decode(key, (await _registers.ReadAsync(key).WaitAsync(stop)).Value)));
        return all;
    }
}
