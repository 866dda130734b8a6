using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Handshakes;
using Checkpoint.Trials.Relays;
using Checkpoint.Trials.Soak;
using Checkpoint.Trials.Stores;
using static Checkpoint.Trials.Commands.OptionKinds;
using static Checkpoint.Trials.Commands.Steps;

namespace Checkpoint.Trials.Commands;

/// <summary>The trials that mix several kinds of faults.</summary>
internal static class FaultCommands
{
    public static TrialCommand[] All =>
    [
        new(
            "schedules",
            """
            Runs seeded schedules of faults in the simulation.
            A model checks every answer against docs/PROPERTIES.md, and prints what was broken with its seed.
            The kinds are faulty (writes and reads), sliced (vectors in slices), throwing (work on content throws),
            owners (ephemeral sections), names (create, open, close and unlink), disks (stores, power cuts and restores),
            journals, upgrades, remotes (remote sessions), transactions, firewalls (gossip is cut), redis (commit queues),
            sick (slow hosts and links), actives (active replicas whose hosts restart), standbys (C programs that track)
            and moves (checkpoints that have moved to another site).
            """,
            [
                Number("schedules", 10_000, "How many of each kind"),
                Text("kind", "all", "Only this kind"),
                Text("transcript", null, "A file that gets every step; meant for --schedules 1"),
            ],
            _ => ["build_programs Checkpoint.Simulation"],
            Create: null)
        {
            Start = _ => "run_simulation",
        },
        new(
            "faults",
            """
            Injects one fault after another under C and .NET clients, and checks every answer.
            The clients create, write, read and delete sections, let some expire, open and unlink names, and elect leaders.
            Meanwhile hosts are killed, paused and stopped, also while they start and two at once, and one stutters. A leader
            is killed, a clock is wrong, and the journal's disk is full. The next fault comes as soon as the service is back.
            When each kind has had its turn, one order of the calls must explain all answers (linearizability).
            The line "also judged" counts the checks of S2, S3, S9, S13, S15, S17 and S18 in docs/PROPERTIES.md.

            With --network, the hosts have TLS and PostgreSQL, which ends or hangs. Their network is cut, cut one way or slow,
            resets connections and damages bytes. It also delays or loses one host's packets, drops the large ones, and forgets
            idle connections. With --etcd, its members are cut off, killed, paused and restored instead.

            With --store, all hosts end at once under load, by default three times for each of these kinds:
            kill all, stop all, power cut, store wiped, store truncated, store flipped, store full.
            """,
            [
                Number("minutes", 10, "How long it runs, unless --each or --store is given", min: 0),
                Number("each", 0, "If above 0: run until there were so many faults of each kind", min: 0),
                Text("kinds", null, "Only these, as the last line names them: \"kill,two at once\""),
                Number("nodes", 3, "The number of hosts: 2, 3 or 5, and with --store 1 to 5", max: 5),
                OneOf("profile", ["default", "carrier"], "The hosts' timeouts"),
                Switch("network", "Each host has a network namespace (root, iproute2, nftables, PostgreSQL; for delays vde-switch, vde-wirefilter)"),
                Switch("etcd", "As --network, with three members of etcd (etcd-server, etcd-client)"),
                Switch("store", "Test the stores instead"),
                Switch("no-fsync", "With --store: no name has the level fsync, as in the packages"),
            ],
            SetUpFaults,
            options => options.Has("store") ? new StoreFaultTrial(options) : new FaultTrial(options)),
        new(
            "lone",
            """
            Kills the only host of a cluster while C, .NET and Redis clients write, and starts it again.
            No answered write may be lost, and no lock may be given twice.
            """,
            [Number("kills", 200, "The number of kills")],
            _ => [BuildHost, BuildWriter],
            options => new LoneHostTrial(options)),
        new(
            "soak",
            $"""
            Runs three supervised hosts for a long time, with a kill or a sick host every few minutes (needs the same as "sick").
            C programs write, a hot standby follows two actives, leaders take turns, and Akka shards hold leases. The nodes of
            a second Akka cluster are deployed in turn. Redis sessions expire, a consumer group works, and two backlogs rise and
            fall. The active of the .NET sample Charging is killed, deployed and frozen in turn.
            Links are reset after each fault, and a mirror follows, which is promoted in the end.
            Nothing may be lost, and every host must return by itself. The third host gets no fault, and must never end.
            In a run of at least {UsageHistory.JudgedFromMinutes} minutes, it may grow from the third quarter to the last by at most
            5% of its memory, 4 descriptors, 2 threads and 10% of its store. That includes ten new keys per second, which stay.
            """,
            [
                Number("minutes", 60, "How long it runs", max: 120),
                Number("every", 180, "Seconds from one fault to the next, if all hosts are back"),
            ],
            _ =>
            [
                NeedFirewall, NeedEtcd, NeedDelay, $"{BuildHostAndTool} Checkpoint.Deployment Charging", BuildWriter, BuildHotStandby,
                "use_machines_with_tls 4",
            ],
            options => new SoakTrial(options)),
        new(
            "churn",
            $"""
            Replaces checkpoints for a long time at three hosts with a relay and a mirror, and prints their memory without compiled code.
            A leader works at each host and at the relay. In a run of at least {ChurnTrial.JudgedFromMinutes} minutes, each process must
            grow by less than {ChurnTrial.GrowthMaxMebibytes} MiB in the last half.
            If a term ends, no host may have paused for half a lease.
            """,
            [
                Number("minutes", ChurnTrial.JudgedFromMinutes, "How long it runs"),
                Number("checkpoints", 10_000, "The number of checkpoints", min: 4),
                Number("rate", 100, "Opens per second, of which half replace a checkpoint", max: 1000),
                Switch("single", "Use only one host, with the profile hocon/carrier.conf"),
            ],
            options => [BuildHost, .. If(options.Has("single"), "use_profile carrier")],
            options => new ChurnTrial(options)),
        new(
            "handshakes",
            """
            Breaks off the TLS handshakes of three hosts under load (root, iproute2, PostgreSQL).
            Each is broken by a reset, a close, silence and garbage. Meanwhile every host is restarted, and a fourth one joins
            and leaves, or is killed. No other host and no client may end, and no acknowledged write may be lost.
            """,
            [
                Number("rounds", 10, "Restarts of each host", min: 0),
                Number("points", 200, "At how many of its bytes a handshake is broken off", min: 8),
            ],
            _ => [BuildHost, BuildWriter, "use_machines_for_handshakes", "use_postgresql"],
            options => new HandshakeTrial(options)),
        new(
            "relays",
            """
            Kills and pauses relays and three hosts.
            Behind each relay a C program checks its writes to a synchronous and a collocated checkpoint, both with a
            retention of 0. Four .NET programs compete for one leadership.
            """,
            [
                Number("relays", 24, "The number of relays", min: 2),
                Number("minutes", 10, "How long it runs", min: 0),
                Number("gap", 100, "Milliseconds that a write may take while another relay is killed or paused"),
                Switch("previous", "Use the C library of the previous release"),
            ],
            options => [BuildHost, BuildWriter, .. If(options.Has("previous"), UseEarlierRelease)],
            options => new RelayTrial(options)),
        new(
            "members",
            """
            Kills and pauses member relays and three hosts, while programs track the membership.
            All must see the same changes in the same order, and no relay may write after it was reported as gone.
            """,
            [Number("relays", 8, "The number of relays", min: 2), Number("minutes", 5, "How long it runs", min: 0)],
            _ => [BuildHost, "build_c Relays/tracker.c"],
            options => new MemberTrial(options)),
    ];

    private static string[] SetUpFaults(TrialOptions options)
    {
        if (options.Has("store"))
            return [BuildHost, "build_faulty_disk"];
        if (options.Has("no-fsync"))
            throw new FormatException("--no-fsync needs --store");
        return [BuildHost, BuildCaller, .. SetUpJournal(options), .. If(options.Text("profile") == "carrier", "use_profile carrier")];
    }

    private static string[] SetUpJournal(TrialOptions options)
    {
        var hosts = options.Number("nodes");
        if (options.Has("etcd"))
            return [NeedFirewall, NeedEtcd, "need etcd-client etcdctl", $"use_machines_with_tls {hosts + 3}"];
        if (options.Has("network"))
            return [NeedFirewall, $"use_machines_with_tls {hosts}", "use_postgresql"];
        return ["use_journal_disk"];
    }
}
