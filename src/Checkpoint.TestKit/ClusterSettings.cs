using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Microsoft.Extensions.Logging;

namespace Checkpoint.Testing;

/// <summary>What a test has chosen for all hosts of its cluster.</summary>
/// <param name="Told">It is stronger than the hosts' own configuration.</param>
internal sealed record ClusterSettings(Config Told, MachineOptions Machine)
{
    /// <summary>The keys and blocks below <c>checkpoint</c> that a test may set. The others are fixed, or have no effect here.</summary>
    private static readonly string[] OpenKeys =
    [
        "replication.lease", "replication.detection", "replication.heartbeat", "replication.memory-max", "replication.checkpoints-max",
        "sessions", "entity", "views",
    ];

    /// <summary>The times are long, because a busy machine can stall a healthy process for seconds.</summary>
    private static readonly Config Defaults = ConfigurationFactory.ParseString("""
        checkpoint.replication {
          heartbeat = 200ms
          detection = 20s
          lease = 20s
          memory-max = 2 GiB
          checkpoints-max = 100000
        }
        """);

    public ILoggerFactory? Log { get; init; }

    /// <summary>Whether the hosts can be told to misbehave in other ways than by cuts.</summary>
    public bool HasFaults { get; init; }

    /// <exception cref="ArgumentException">It names every fault.</exception>
    public static ClusterSettings Read(string hocon)
    {
        List<string> faults = [];
        var told = new HoconFiles(faults).Parse(hocon, nameof(hocon));
        OwnKeys.Check(told, faults);
        if (faults.Count == 0 && told.HasPath(OptionsReader.Block))
            faults.AddRange(ConfigKeys.Below(told, OptionsReader.Block).Where(IsFixed).Select(Refusal));
        var reader = new OptionsReader(told.WithFallback(Defaults).WithFallback(CheckpointReference.Defaults()), faults);
        var replication = ReplicationOptions.Read(reader);
        if (faults.Count > 0)
            throw new ArgumentException(string.Join("; ", faults), nameof(hocon));
        return new(told, MachineOf(replication));
    }

    private static bool IsFixed(string key) => !OpenKeys.Any(open => key.StartsWith(open, StringComparison.Ordinal));

    private static string Refusal(string key) =>
        $"checkpoint.{key} cannot be set in a test cluster, which takes only {string.Join(", ", OpenKeys)}";

    private static MachineOptions MachineOf(ReplicationOptions replication) => new()
    {
        TickInterval = 5 * AisTime.NanosecondsPerMillisecond,
        Heartbeat = AisTime.FromTimeSpan(replication.Heartbeat),
        Detection = AisTime.FromTimeSpan(replication.Detection),
        SuspectPatience = 1_000 * AisTime.NanosecondsPerMillisecond,
        Lease = AisTime.FromTimeSpan(replication.Lease),
        BytesMax = replication.MemoryMaxBytes,
        IncarnationsMax = replication.CheckpointsMax,
        JournalPatience = 15 * AisTime.NanosecondsPerSecond,
        ArrivalPatience = 0, // A test may cut off or kill a host as soon as it is there.
    };
}
