using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>What a host tells of the checkpoints that it knows.</summary>
/// <param name="nameOf">The <c>node-name</c> of a host.</param>
internal sealed class CheckpointReport(ReplicaAgentProtocol.AgentStatus status, Func<HostId, string> nameOf)
{
    public SessionProtocol.CheckpointList List() => new(status.Incarnations
        .OrderBy(held => held.Name.ToString(), StringComparer.Ordinal)
        .Select(held => new SessionProtocol.CheckpointRow(
            held.Name, held.Incarnation, held.Unlinked, held.Attributes.Flags, held.Sections, held.BytesUsed, nameOf(held.Orderer), held.IsSetAside))
        .ToList());

    public SessionProtocol.CheckpointDetail Detail(CheckpointName name, CheckpointProtocol.Described described)
    {
        var held = status.Incarnations.FirstOrDefault(incarnation => incarnation.Incarnation == described.Incarnation);
        var replicas = held?.ReplicaHosts ?? [];
        return new SessionProtocol.CheckpointDetail(
            name,
            described.Incarnation,
            described.CreationTime,
            held?.LimitsAtCreation is null ? described.Attributes : held.Attributes,
            described.RetentionDuration,
            held?.BytesUsed ?? 0,
            described.Openers.Count,
            described.Openers.Count(opener => opener.Flags.HasFlag(OpenFlags.Read)),
            described.Openers.Count(opener => opener.Flags.HasFlag(OpenFlags.Write)),
            replicas.Count,
            held?.Sections ?? 0,
            held?.CorruptSections ?? 0,
            held?.Position ?? 0,
            held is null ? "" : nameOf(held.Orderer),
            held?.IsSetAside ?? false,
            replicas.Select(host => new SessionProtocol.ReplicaRow(nameOf(host), host == held?.Active, IsFull: true)).ToList());
    }
}
