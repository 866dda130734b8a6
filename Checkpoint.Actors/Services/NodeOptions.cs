using System.Collections.Immutable;
using System.Globalization;
using Akka.Configuration;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Store;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>What a node is started with.</summary>
/// <param name="NodeName">What operators call it.</param>
/// <param name="DrainTimeout">How long handing over the orderers may take in a graceful leave.</param>
public sealed record NodeOptions(string NodeName, AgentOptions Agent, CheckpointEntityOptions Entities, TimeSpan DrainTimeout)
{
    public required MachineOptions Machine { get; init; }

    public SectionMapOptions Map { get; init; } = SectionMapOptions.Default;

    public FaultSwitch Faults { get; init; } = FaultSwitch.Off;

    /// <summary>The local socket, told to clients that join over the network: they may be on this machine. Empty: there is none.</summary>
    public string SocketPath { get; init; } = "";

    /// <summary>Where programs of this machine read sections without asking; null: nowhere.</summary>
    public ShownSections? Shown { get; init; }

    /// <summary>The TCP endpoint for clients on other machines, <c>host:port</c>. Empty: there is none.</summary>
    public string Endpoint { get; init; } = "";

    public SessionOptions Sessions { get; init; } = SessionOptions.Defaults;

    /// <summary>See <see cref="NodeServices.ProvesUnwritten"/>.</summary>
    public Func<Exception, bool> ProvesUnwritten { get; init; } = _ => false;

    /// <summary>See <see cref="NodeServices.IsCountingLosses"/>.</summary>
    public Func<bool> IsCountingLosses { get; init; } = () => false;

    /// <summary>Fails unless a view's row is as durable as the journal promises. Null: every readable row is.</summary>
    public Func<ViewRow, CancellationToken, Task>? ConfirmView { get; init; }

    /// <summary>What the map's buckets follow from; null: what the machine may hold. Equal on all hosts.</summary>
    public long? MapBytes { get; init; }

    /// <summary>Bytes of resident memory that the process may have; null: it is not watched.</summary>
    public long? MemoryLimit { get; init; }

    /// <summary>The host's store, opened and read; null if it has none.</summary>
    public NodeStore? Store { get; init; }

    /// <summary>For <c>status</c>: what was compared with what the process may have.</summary>
    public IReadOnlyList<SessionProtocol.LimitRow> Limits { get; init; } = [];

    /// <summary>For <c>status</c>: what kind of journal the hosts share.</summary>
    public string Journal { get; init; } = "";

    /// <summary>What hosts compare before one joins the others, as an operator writes it (<see cref="HelloRules"/>).</summary>
    public ImmutableArray<HostLimit> ComparedLimits() =>
    [
        // Only the map's buckets have to be the same: what each host may hold, it tells the others.
        new HostLimit("checkpoint.replication.memory-max", string.Create(CultureInfo.InvariantCulture, $"{Math.Min(MapBytes ?? Machine.BytesMax, BucketPool.QuotaMaxBytes)} B")),
        new HostLimit("checkpoint.replication.lease", string.Create(CultureInfo.InvariantCulture, $"{Machine.Lease / AisTime.NanosecondsPerMillisecond}ms")),
        new HostLimit("checkpoint.store", Machine.Levels.AnySaved ? "on" : "off"),
        new HostLimit(HelloRules.Protocol, HostProtocol.Implied.ToString(CultureInfo.InvariantCulture)),
        new HostLimit(HelloRules.Release, Release),
    ];

    /// <summary>The buckets of the section map.</summary>
    public BucketPool Pool => BucketPool.ForQuota(MapBytes ?? Machine.BytesMax);

    /// <summary>Version and commit of this build.</summary>
    public static string Release => ReleaseRole.Own.Version;

    /// <exception cref="ConfigurationFaultsException">Names every fault.</exception>
    public static NodeOptions From(string nodeName, MachineOptions machine, Config root) =>
        OptionsReader.Read(root, reader => Read(nodeName, machine, reader));

    /// <summary>Reads everything; what is wrong is noted in the reader's faults.</summary>
    public static NodeOptions Read(string nodeName, MachineOptions machine, OptionsReader reader) => new(
        nodeName,
        AgentOptions.Read(reader),
        CheckpointEntityOptions.Read(reader),
        reader.Duration("drain-timeout", TimeSpan.FromSeconds(0.1), TimeSpan.FromMinutes(5)))
    {
        Machine = machine with { Levels = SaveLevels.Read(reader) },
        Sessions = SessionOptions.Read(reader),
        Journal = reader.Text("journal.kind"),
    };
}
