using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Configuration;

/// <summary>The <c>replication</c> block: what an operator may choose of the replication.</summary>
/// <param name="MemoryMaxBytes">16 MiB to 64 GiB.</param>
/// <param name="CheckpointsMax">1 to 1,000,000.</param>
/// <param name="Heartbeat">10 ms to 1 s.</param>
/// <param name="Detection">50 ms to 20 s, at least three heartbeats.</param>
/// <param name="Lease">50 ms to 20 s, at least three heartbeats; equal on all hosts.</param>
public sealed record ReplicationOptions(long MemoryMaxBytes, int CheckpointsMax, TimeSpan Heartbeat, TimeSpan Detection, TimeSpan Lease)
{
    /// <summary>In the detection time, and in a lease.</summary>
    private const int HeartbeatsMin = 3;

    /// <summary>So often the journal's actor looks at most until it answers one request; each look has the journal's timeout.</summary>
    private const int JournalLooksMax = 3;

    /// <summary>With a longer detection time, the times for slow hosts grow in proportion.</summary>
    private static readonly TimeSpan UsualDetection = TimeSpan.FromSeconds(1.5);

    public required HealthOptions Health { get; init; }

    public static ReplicationOptions Read(OptionsReader reader)
    {
        var options = new ReplicationOptions(
            reader.Bytes("replication.memory-max", 16L * 1024 * 1024, 64L * 1024 * 1024 * 1024),
            reader.Number("replication.checkpoints-max", 1, 1_000_000),
            reader.Duration("replication.heartbeat", TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(1)),
            reader.Duration("replication.detection", TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(20)),
            reader.Duration("replication.lease", TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(20)))
        {
            Health = new(
                AisTime.FromTimeSpan(reader.Duration("replication.delay-max", TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(20))),
                reader.Switch("replication.leave-when-slow"),
                AisTime.FromTimeSpan(reader.Duration("replication.probation", TimeSpan.Zero, TimeSpan.FromHours(1)))),
        };
        reader.Relate(
            options.Detection >= options.Heartbeat * HeartbeatsMin, "replication.detection", $"at least {HeartbeatsMin} times", "replication.heartbeat",
            "one lost heartbeat would cost a host its process");
        reader.Relate(
            options.Lease >= options.Heartbeat * HeartbeatsMin, "replication.lease", $"at least {HeartbeatsMin} times", "replication.heartbeat",
            "one lost heartbeat would stop the service for a moment");
        return options;
    }

    /// <summary>All that the machine may be told; everything else of <see cref="MachineOptions"/> is a constant.</summary>
    public MachineOptions ForMachine(AgentOptions agent) => new()
    {
        TickInterval = AisTime.FromTimeSpan(agent.Tick),
        Heartbeat = AisTime.FromTimeSpan(Heartbeat),
        Detection = AisTime.FromTimeSpan(Detection),
        Lease = AisTime.FromTimeSpan(Lease),
        Health = Health with { Period = (long)(Health.Period * Math.Max(1, Detection / UsualDetection)) },
        BytesMax = MemoryMaxBytes,
        IncarnationsMax = CheckpointsMax,
        JournalPatience = JournalLooksMax * AisTime.FromTimeSpan(agent.JournalTimeout),
    };
}
