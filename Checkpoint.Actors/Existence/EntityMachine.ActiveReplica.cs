using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// S21: a restart of its host, or of all hosts, leaves a collocated asynchronous checkpoint without an active replica. The journal still
/// names the last one, so the role returns there with the first handle that reattaches.
/// </summary>
internal sealed partial class EntityMachine
{
    /// <summary>The attach is answered only once the replica is active, so that the program's calls wait and never get NOT_EXIST.</summary>
    private IEnumerable<Wait?> RestoreActive(CheckpointProtocol.Open open, CheckpointLife life, ReplicaAgentProtocol.Live live)
    {
        var host = open.Opener.ReplicaHost;
        var until = AgentDeadline(open.Deadline);
        var control = new ReplicaAgentProtocol.Control(0, life.Id, new ControlBody.SetActive(host), until)
        {
            RestoresActiveIn = live.ViewNumber,
        };
        yield return Ask(number => control with { Number = number }, After(_options.AgentPatience, until));
        var (status, reason) = Outcome();
        if (status != AisStatus.Ok)
        {
            // The state transfer to that host can take longer than the grace period and the retention.
            yield return Record(life.ClosedAt is null ? [] : [new OpenedFirst(life.Id)], AisStatus.TryAgain);
            Ledger.Await(life.Id, _now);
            _lostKeptUntil = After(_options.ReattachGrace);
            Refuse(AisStatus.TryAgain, $"the active replica has not returned yet: {reason}");
            yield break;
        }

        _effects.Add(new EntityEffect.ActiveRestored(life.Id, host));
        yield return Record(life.Active == host ? [] : [new ActiveNamed(life.Id, host)], AisStatus.TryAgain);
    }

    private static bool RestoresActive(CheckpointProtocol.Open open, CheckpointLife life, ReplicaAgentProtocol.Live live)
    {
        var host = open.Opener.ReplicaHost;
        if (open.Reattach is null || life.Active?.Address != host.Address)
            return false;
        var present = live.Held.FirstOrDefault(held => held.State.Incarnation == life.Id)?.State.Active;
        if (host == HostId.Remote)
            return present is null;

        // A host that has not restarted has lost the role by a drain or a quarantine. And until the journal names the new run, an earlier
        // attempt may have switched the replicas without being committed.
        return life.Active != host && (present is null || present == host);
    }

    /// <summary>
    /// A program's call can switch the replicas and then fail to reach the journal. The former host must not get the role back after that.
    /// </summary>
    private IEnumerable<Event> UnrecordedActives(ReplicaAgentProtocol.Live live)
    {
        foreach (var held in live.Held)
        {
            if (held is { IsFull: true, State.Active: { } active }
                && State.Lives.TryGetValue(held.State.Incarnation, out var life)
                && life.Active?.Address != active.Address)
                yield return new ActiveNamed(life.Id, active);
        }
    }
}
