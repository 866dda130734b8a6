using System.CommandLine;
using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Gossip;
using Checkpoint.Trials.Mirrors;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Sickness;
using Checkpoint.Trials.Stale;
using Checkpoint.Trials.Takeovers;
using static Checkpoint.Trials.Commands.OptionKinds;
using static Checkpoint.Trials.Commands.Steps;

namespace Checkpoint.Trials.Commands;

/// <summary>The trials that repeat one kind of fault, and print for how long no write was acknowledged.</summary>
internal static class FailoverCommands
{
    public static TrialCommand[] All =>
    [
        LostPrimary("kill", pauses: false),
        LostPrimary("pause", pauses: true),
        new(
            "partition",
            """
            Cuts the network in several ways (root, iproute2, PostgreSQL).
            Each cut lasts at least 5 s. Only one side may acknowledge writes.
            """,
            [Rounds(5), OneOf("hosts", ["3", "2", "5"], "The number of hosts"), Carrier],
            options => [BuildHost, Machines(options), .. Profile(options)],
            options => new PartitionTrial(options)),
        new(
            "machine",
            """
            Cuts off and kills a machine with a host and a member of etcd (root, iproute2, etcd).
            Every second time it has etcd's leader. In the end all of etcd is down, while checkpoints are created and unlinked.
            """,
            [Rounds(40), Number("seconds", 60, "How long all of etcd is down"), Carrier],
            options => [NeedEtcd, BuildHost, "use_machines_with_tls 3", .. Profile(options)],
            options => new MachineTrial(options)),
        new(
            "gossip",
            """
            Blocks Akka's port, and lets replication through (root, iproute2, nftables, PostgreSQL).
            The firewall blocks one host, then the next, then all. Only the first may be evicted.
            """,
            [],
            _ => [NeedFirewall, BuildHostAndTool, BuildWriter, BuildCaller, "use_machines_with_postgresql 3"],
            options => new GossipTrial(options)),
        new(
            "sick",
            """
            Makes one machine slow, or its link or disk bad (root, iproute2, nftables, etcd, vde-switch, vde-wirefilter).
            Each case has a time within which writes must have their usual latency again, or an alarm must name the host.
            The same is measured for etcd on these machines. After the repair the host must return by itself.
            """,
            [Cases, Number("hold", 45, "Seconds for which the fault goes on after the host has left", min: 0)],
            _ => [NeedFirewall, NeedEtcd, NeedDelay, BuildHostAndTool, "build_faulty_disk", "use_machines_with_tls 5"],
            options => new SickTrial(options)),
        new(
            "steady",
            """
            Checks that no host leaves by mistake (needs the same as "sick", and redis-tools).
            The cases are heavy loads, slow links between all hosts, outages of all, and connections that a firewall forgets.
            """,
            [Cases, Number("seconds", 600, "How long each load lasts")],
            _ => [NeedFirewall, NeedEtcd, NeedDelay, NeedRedisBenchmark, BuildHost, "use_machines_with_tls 3"],
            options => new SteadyTrial(options)),
        new(
            "resets",
            """
            Drops the packets of the hosts' links for a moment and resets them, again and again (root, iproute2, nftables, etcd).
            No write from C, .NET or Redis may take more than 3 s, fail, or be applied twice or out of order.
            """,
            [Number("resets", 100, "How often")],
            _ => [NeedFirewall, NeedEtcd, BuildHost, BuildWriter, "use_machines_with_tls 3"],
            options => new ResetTrial(options)),
        new(
            "mirror",
            """
            Measures a mirror behind 100 Mbit/s and a round trip of 50 ms (root, iproute2, etcd, vde-switch, vde-wirefilter).
            A mirror that is cut off, frozen, out of disk or behind 4 Mbit/s may cost full hosts no write, and joins may leak nothing.
            """,
            [
                Cases, Number("sections", 200_000, "Of the case figures"), Number("seconds", 30, "How long each measurement and trouble lasts"),
                Number("cut", 60, "Seconds for which the case figures cuts the link"), Number("joins", 200, "Of the case joins", min: 4),
                Number("periods", 3, "Measurements of the case figures at the hosts' full rate"),
            ],
            _ => [NeedEtcd, NeedDelay, BuildHostAndTool, "use_machines_with_tls 4"],
            options => new MirrorTrial(options)),
        new(
            "disasters",
            """
            Kills a site under writes, and promotes its mirror (needs the same as "mirror").
            Each checkpoint must be as after one of its writes, with all that the lag has promised.
            """,
            [Number("kills", 20, "How often"), Number("checkpoints", 10_000, "Small ones"), Number("queue", 68, "MiB of a Redis list", min: 4)],
            _ => [NeedEtcd, NeedDelay, BuildHostAndTool, "build_c Mirrors/counter.c", "use_machines_with_tls 4"],
            options => new DisasterTrial(options)),
        new(
            "stale",
            """
            Checks stale reads under writes, and while two of three hosts hang.
            They must return whole, committed values, and the last host must answer them.
            """,
            [Number("reads", 100_000, "The number of reads"), Switch("store", "The hosts have stores")],
            _ => [BuildHostAndTool],
            options => new StaleReadTrial(options)),
        JournalOutage("stop"),
        JournalOutage("hang"),
    ];

    private static Option Cases => Text("cases", null, "Only these, with commas between them; a wrong name lists all");

    private static Option Carrier => Switch("carrier", "Use the profile hocon/carrier.conf");

    private static TrialCommand LostPrimary(string name, bool pauses) => new(
        name,
        $"""
        Times the failover after a host gets {(pauses ? "SIGSTOP" : "SIGKILL")}.
        That host is the checkpoint's primary, has its entity, and serves the leader. Every second one has Sharding's
        coordinator. The trial also prints the time until a standby has read the checkpoint, and until it leads.
        """,
        [
            Rounds(100),
            OneOf("hosts", ["3", "2"], "The number of hosts"),
            Carrier,
            Switch("network", "Each host has a network namespace (root, iproute2, PostgreSQL)"),
            Text("against", null, "Also run this revision, by turns of 10 rounds, and divide its medians by those of this build"),
        ],
        SetUpLostPrimary,
        options => new TakeoverTrial(options, pauses))
    {
        Start = options => options.Has("against") ? $"compare_failovers {options.Text("against")} {options.Number("rounds")}" : RunTrial,
    };

    private static string[] SetUpLostPrimary(TrialOptions options)
    {
        if (options.Has("against") && (options.Has("network") || options.Has("carrier")))
            throw new FormatException("--against works only with the default settings on loopback");
        return [BuildHost, .. If(options.Has("network"), Machines(options)), .. Profile(options)];
    }

    private static TrialCommand JournalOutage(string order) => new(
        $"journal-{order}",
        $"""
        Lets the journal's server {order} (PostgreSQL).
        Writes must continue. A create, an unlink and a new retention must wait, and then succeed.
        """,
        [Number("seconds", 60, "How long the outage lasts")],
        _ => [BuildHostAndTool, BuildWriter, "use_postgresql"],
        options => new JournalOutageTrial(options, order));

    private static string Machines(TrialOptions options) => $"use_machines_with_postgresql {options.Number("hosts")}";

    private static string[] Profile(TrialOptions options) => If(options.Has("carrier"), "use_profile carrier");
}
