using Checkpoint.Trials.Deployments;
using Checkpoint.Trials.Leases;
using Checkpoint.Trials.Upgrades;
using static Checkpoint.Trials.Commands.OptionKinds;
using static Checkpoint.Trials.Commands.Steps;

namespace Checkpoint.Trials.Commands;

/// <summary>The trials of applications with Akka.NET.</summary>
internal static class AkkaCommands
{
    private const string UseEarlierPackage = $"use_akka_package {EarlierRelease.Commit}";

    public static TrialCommand[] All =>
    [
        new(
            "shards",
            """
            Runs leased shards with remembered entities, and a singleton, in an Akka cluster of three nodes.
            None may stop when the hosts restart in turn, the leases' primary is killed, or a node pauses for 4 s.
            It prints the time to start and the idle processor time, with and without leases.
            """,
            [
                Number("shards", 3000, "The number of shards in ten regions, each with one entity"),
                OneOf("remember", ["eventsourced", "ddata"], "Akka's store for remembered entities"),
                Number("idle", 10, "Seconds for which the processor time is measured"),
                Switch("socket", "Each node uses the socket of one host instead of contact points"),
                Switch("old", "The nodes have the package of the last release"),
            ],
            options => [BuildHost, .. If(options.Has("old"), UseEarlierPackage)],
            options => new ShardTrial(options)),
        new(
            "leases",
            """
            Checks that CheckLease is never true at two owners, while processes compete for a lease under faults.
            The case "previous" has a node with the package of the last release, which is built from the history.
            """,
            [Text("cases", "partition,pause,clocks,shortage,restart,restore,previous", "The cases, with commas between them")],
            options => [BuildHost, .. If(options.Text("cases").Contains("previous", StringComparison.Ordinal), UseEarlierPackage)],
            options => new LeaseTrial(options)),
        new(
            "deployment",
            """
            Replaces each process of an Akka cluster and of a web application by SIGTERM, while clients work.
            Three nodes have leased shards with snapshots, a singleton and the resolver's lease. Two servers have sessions and a leader job.
            No node may be marked unreachable, no acknowledged change may be lost, and no actor outside the shards may wait for over 1 s.
            A handoff may take 2 s more than twice the time without leases. At the end the hosts are filled, and a node is killed.
            """,
            [
                Number("shards", 1000, "The number of shards in ten regions, each with one entity", min: 10),
                Number("rounds", 5, "How often each process is replaced"),
            ],
            _ => [$"{BuildHost} Checkpoint.Deployment"],
            options => new DeploymentTrial(options)),
    ];
}
