using Checkpoint.Trials.Backups;
using Checkpoint.Trials.Limits;
using Checkpoint.Trials.Millions;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;
using Checkpoint.Trials.Relays;
using Checkpoint.Trials.Stores;
using Checkpoint.Trials.Sweep;
using static Checkpoint.Trials.Commands.OptionKinds;
using static Checkpoint.Trials.Commands.Steps;

namespace Checkpoint.Trials.Commands;

/// <summary>The trials that measure figures of docs/PERFORMANCE.md. They need an otherwise quiet machine.</summary>
internal static class FigureCommands
{
    public static TrialCommand[] All =>
    [
        new(
            "sweep",
            """
            Times each public call through each interface, in about 10 minutes.
            It prints the rate, its ratio to the nearest commands of Redis, the CPU time of client and hosts, and how that grows
            with ten times the sections, handles, checkpoints or clients. One client calls, and both sides save to disk.
            """,
            [
                Text("interfaces", SweepTrial.Interfaces, "Which of them, with commas"),
                Text("scales", SweepScale.Names, "Which of them, with commas; the others are compared with the first"),
                Text("call", "", "Only the calls whose names have this prefix"),
                Number("sections", 1000, "The usual number of sections, keys or elements"),
                Number("handles", 800, "The usual number of idle handles", max: 800),
                Number("milliseconds", 200, "How long each call is repeated"),
                Number("warm", 2, "Rounds of the first scale that do not count", min: 0),
                Server(),
            ],
            options => [BuildHostAndTool, "build_c Sweep/sweep.c", LinkServer(options)],
            options => new SweepTrial(options)),
        new(
            "peers",
            """
            Compares three hosts with a Redis primary and two replicas, by turns.
            Without --server, a valkey-server on the PATH takes part too. Three values of --row choose another comparison:
            disk has the levels background and fsync, beside etcd and a Redis that syncs;
            cold has the first 5 s of new hosts, beside warm ones;
            resp has our Redis endpoint, without and with stores.
            """,
            [Rounds(5), Text("row", "", "Only the rows whose names have this prefix"), Server(), Switch("json", "Print JSON")],
            SetUpPeers,
            CreatePeers),
        new(
            "limits",
            """
            Reaches each default limit on three new hosts, in about 25 minutes.
            At each limit one more must be refused, and hosts are killed. No content may be lost, and no host may log an ERROR.
            """,
            [
                Number("kills", 20, "Kills at each of the first two limits; the others have 2", min: 0),
                Text("only", null, "Some of checkpoints,handles,clients,trackers,iterations,ephemeral"),
            ],
            _ => [BuildHost],
            options => new LimitTrial(options)),
        new(
            "millions",
            """
            Fills a checkpoint with millions of sections beside Redis, in about 50 minutes and 8 GiB.
            It is then overwritten, iterated, exported, failed over and copied to a restarted host. In the stage embedded, the
            primary runs in an application. The stages full-small and full-large fill memory-max with 16 B and 1 MiB.
            No host may be evicted, log an ERROR, or keep more memory than its quota counts plus 256 MiB.
            """,
            [
                Number("sections", 3_000_000, "Sections of 200 bytes", min: 1_000),
                Number("minutes", 10, "How long they are overwritten", min: 0),
                Number("lease", null, "The lease and the detection time of all hosts, in milliseconds"),
                Text("only", null, "Some of hosts,embedded,full-small,full-large"),
                Server(),
            ],
            options => [BuildHostAndTool, LinkServer(options)],
            options => new MillionsTrial(options)),
        new(
            "restore",
            "Restores a checkpoint from one host's store, beside Redis with the same keys.",
            [
                Number("sections", 1_000_000, "Sections of 200 bytes"),
                Number("minutes", 60, "How long they are then overwritten", min: 0),
                Server(),
            ],
            options => [BuildHost, LinkServer(options)],
            options => new RestoreTrial(options)),
        new(
            "unlink",
            "Times writes at the level fsync while another checkpoint is unlinked.",
            [Number("mebibytes", 1024, "The size of that checkpoint"), Number("hosts", 1, "The number of hosts")],
            _ => [BuildHost],
            options => new UnlinkTrial(options)),
        new(
            "backup",
            """
            Times export and import by turns with Redis, and exports during 10,000 writes per second.
            The default warm-up outlasts the first gossip and sweep after the import, which delay writes without an export too.
            If the cores cannot serve the share of synchronous writes, each of them also waits in a queue.
            """,
            [
                Number("checkpoints", 2000, "Checkpoints with 100 sections of 200 bytes"),
                Rounds(3),
                WarmUp(45),
                Number("synchronous", 10, "The percentage of writes that wait for all hosts", max: 100),
                Server(),
            ],
            options => [BuildHostAndTool, LinkServer(options)],
            options => new BackupTrial(options)),
        new(
            "container",
            """
            Measures how much a host holds under a memory limit (root).
            It also prints the host's peak while it is overwritten, exported and joined.
            """,
            [Number("mebibytes", 512, "The limit"), Number("bytes", 1024, "The size of a section")],
            options => [BuildHostAndTool, $"contain_hosts {options.Number("mebibytes")}"],
            options => new ContainerTrial(options)),
        new(
            "relay-cost",
            """
            Times a write through a relay beside a local one (libhiredis-dev).
            It also prints the hosts' CPU time with one relay and with all, and what an idle relay uses.
            """,
            [Number("relays", 24, "The number of relays"), Rounds(3), Number("seconds", 4, "The length of a round")],
            _ => [BuildHost, "build_measure"],
            options => new RelayFigures(options)),
        new(
            "etcd",
            "Times create, write, close and unlink with etcd and with SQLite (root, iproute2, etcd).",
            [Rounds(10), WarmUp(20)],
            _ => [NeedEtcd, BuildHost, "use_machines_with_tls 3"],
            options => new JournalComparison(options)),
    ];

    private static string[] SetUpPeers(TrialOptions options)
    {
        var row = options.Text("row");
        if (options.Has("json") && row is "disk" or "cold" or "resp")
            throw new FormatException($"--row {row} has no --json");
        return
        [
            BuildHost, "build_measure", LinkServer(options),
            .. If(!options.Has("server"), "link_valkey"),
            .. If(row != "resp", HostCertificate, ClientCertificate),
            .. If(row == "disk", NeedEtcd),
            .. If(row == "resp", NeedRedisBenchmark),
        ];
    }

    private static Trial CreatePeers(TrialOptions options) => options.Text("row") switch
    {
        "cold" => new ColdTrial(options),
        "disk" => new DiskTrial(options),
        "resp" => new RedisBench(options),
        _ => new PeerTrial(options),
    };
}
