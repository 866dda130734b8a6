using Checkpoint.Trials.Leases;
using Checkpoint.Trials.Upgrades;
using static Checkpoint.Trials.Commands.OptionKinds;
using static Checkpoint.Trials.Commands.Steps;

namespace Checkpoint.Trials.Commands;

/// <summary>The trials of the lease for Akka.NET.</summary>
internal static class AkkaCommands
{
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
                Switch("old", "The nodes have the package of release 0.7"),
            ],
            options => [BuildHost, .. If(options.Has("old"), OldPackage)],
            options => new ShardTrial(options)),
        new(
            "leases",
            """
            Checks that CheckLease is never true at two owners, while processes compete for a lease under faults.
            The case "old" has nodes with the package of release 0.7, which is built from the history.
            """,
            [Text("cases", "partition,pause,clocks,shortage,restart,restore,old", "The cases, with commas between them")],
            options => [BuildHost, .. If(options.Text("cases").Contains("old", StringComparison.Ordinal), OldPackage)],
            options => new LeaseTrial(options)),
    ];

    private static string OldPackage => $"use_akka_package {EarlierRelease.All.Single(release => release.Name == "0.7").Commit}";
}
