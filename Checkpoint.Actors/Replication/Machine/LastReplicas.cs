using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Finds the checkpoints that would be lost if a host left now. Another host's replica counts only if it is complete and that host stays. A
/// saved checkpoint is not lost.
/// </summary>
internal static class LastReplicas
{
    /// <param name="unfit">Hosts whose replicas do not count, each with the reason.</param>
    /// <returns>One line that says what would be lost, and why; null: nothing.</returns>
    public static string? Of(ReplicaAgentProtocol.AgentStatus status, HostId leaver, string name, IReadOnlyDictionary<HostId, string> unfit)
    {
        var staying = status.ViewHosts.Where(host => host != leaver && !unfit.ContainsKey(host)).ToHashSet();
        var last = status.Incarnations
            .Where(held => held.ReplicaHosts.Contains(leaver) && !held.ReplicaHosts.Except(held.Quarantined).Any(staying.Contains))
            .Where(held => !ServiceCheckpoints.TreatmentOf(held.Name).IsDisposable)
            .Where(held => held.Level == SaveLevel.Memory || status.Store is { IsFailing: true })
            .Select(held => held.Name)
            .ToList();
        if (last.Count == 0)
            return null;

        var reasons = unfit.Where(host => host.Key != leaver).Select(host => host.Value).Order(StringComparer.Ordinal).ToList();
        if (staying.Count > 0)
            reasons.Add("no other host has one yet");
        var why = reasons.Count > 0 ? string.Join(", ", reasons) : "it is the only host";
        return $"{name} has the last replica of {CheckpointsText.Of(last.Count, CheckpointsText.Sample(last))}: {why}";
    }

    public static string NoAnswer(HostId host) => $"{host.Address} does not answer";
}
