namespace Checkpoint.Simulation;

/// <summary>What the schedules of a long run are about. All of them have crashes, cuts, pauses, losses and journal outages.</summary>
public enum ScheduleKind
{
    /// <summary>Sections of some checkpoints are written and read.</summary>
    Faulty,

    /// <summary>The same with vectors that are worked on in slices.</summary>
    Sliced,

    /// <summary>The same where work on content throws.</summary>
    Throwing,

    /// <summary>The same beside sessions that own ephemeral sections.</summary>
    Owners,

    /// <summary>Programs create, open, close and unlink checkpoints by name.</summary>
    Names,

    /// <summary>Programs set the active replicas of collocated checkpoints, and mostly wait for their own hosts to restart.</summary>
    Actives,

    /// <summary>Hosts have stores; the power is cut, all hosts stop, disks fail, and one is wiped, damaged or rolled back.</summary>
    Disks,

    /// <summary>The same with the journal in the cluster, and views that are decided long after their proposer gave up.</summary>
    Journals,

    /// <summary>Hosts restart with the previous release or with this one, while an operator tries to raise the protocol.</summary>
    Upgrades,

    /// <summary>Programs on other machines write and lead, while their connections stall, break and move to other hosts. Member relays come and go.</summary>
    Remotes,

    /// <summary>Clients on all hosts commit conflicting transactions.</summary>
    Transactions,

    /// <summary>A firewall drops the gossip of one host, of all, or of one after another. Half of the schedules have no other fault.</summary>
    Firewalls,

    /// <summary>Redis clients send pipelines through the commit queues of all hosts, and some give up on theirs.</summary>
    Redis,

    /// <summary>Hosts or links have delays, losses or pauses. Half of the schedules have no other fault.</summary>
    Sick,

    /// <summary>As <see cref="Disks"/>, while C programs keep their own copies of the checkpoints current from their callbacks.</summary>
    Standbys,

    /// <summary>As <see cref="Disks"/> without harmed disks, while promotions move checkpoints to another site and back.</summary>
    Moves,

    /// <summary>Instances of a program keep copies of a checkpoint and take turns as its leader. They freeze, wake and write on.</summary>
    Leaders,
}
