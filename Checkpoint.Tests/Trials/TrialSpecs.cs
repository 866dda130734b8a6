using Xunit.Abstractions;
using static Checkpoint.Tests.NeedsFactAttribute;

namespace Checkpoint.Tests.Trials;

// A short form of each trial. Those with long leases are in several classes, so that they run side by side.

[Trait("Category", "Long")]
public sealed class FaultTrialSpecs(ITestOutputHelper output) : ShortTrials(output)
{
    [Fact(DisplayName = "run.sh schedules runs schedules of every kind")]
    public Task Schedules() => RunAsync("run.sh schedules --schedules 2", $"all: {Positive} schedules, .* none broken");

    [NeedsFact(Root, DisplayName = "run.sh faults finds a window of calls around faults linearizable")]
    public Task Faults() => RunAsync(
        "run.sh faults --each 1 --kinds kill,leave,clock,program",
        $"8 faults in .* {Positive} calls .*: 0 windows with a violation, 0 undecided, 0 other things wrong");

    [Fact(DisplayName = "run.sh faults --store loses nothing when all hosts stop")]
    [Trait("Category", "Release")]
    public Task Stores() => RunAsync(
        ["run.sh", "faults", "--store", "--each", "1", "--kinds", "stop all"], $"{Positive} writes; .* nothing wrong");

    [Fact(DisplayName = "run.sh faults --store finds every saved checkpoint after a power cut, if no name has the level fsync")]
    public Task Power_cut() => RunAsync(
        ["run.sh", "faults", "--store", "--no-fsync", "--each", "1", "--kinds", "power cut"], $"{Positive} writes; .* nothing wrong");

    [Fact(DisplayName = "run.sh lone finds every answered write after kills of the only host")]
    public Task Lone_host() => RunAsync("run.sh lone --kills 2", $"ok: 2 kills lost none of {Positive} answered writes in C");

    [NeedsFact(Root, "etcd", "nft", "wirefilter", DisplayName = "run.sh sick finds a forgotten connection replaced")]
    [Trait("Category", "Release")]
    [Trait("Runs", "Alone")] // It judges the latency of writes.
    public Task Sick() => RunAsync("run.sh sick --cases forgotten", "ok: forgotten: all hosts serve .* lack 0 of");

    [NeedsFact(Root, "etcd", "nft", "wirefilter", DisplayName = "run.sh steady finds Akka's forgotten connections replaced")]
    [Trait("Category", "Release")]
    public Task Steady() => RunAsync("run.sh steady --cases forget-akka", "ok: forget-akka: 0 hosts have left");

    [NeedsFact(Root, "etcd", "nft", DisplayName = "run.sh resets finds no write that waits for its deadline")]
    [Trait("Category", "Release")]
    [Trait("Runs", "Alone")] // It judges the latency of writes.
    public Task Resets() => RunAsync("run.sh resets --resets 10", "ok: resets: 0 hosts have left");

    [NeedsFact(Root, "ip", "etcd", "wirefilter", DisplayName = "run.sh mirror measures a mirror and promotes it")]
    [Trait("Category", "Release")]
    public Task Mirror() => RunAsync("run.sh mirror --cases figures --sections 2000 --seconds 2 --cut 2", "promotion, s: ");

    [NeedsFact(Root, "ip", "etcd", "wirefilter", DisplayName = "run.sh disasters finds every checkpoint whole at the second site")]
    [Trait("Category", "Release")]
    public Task Disasters() => RunAsync("run.sh disasters --kills 2 --checkpoints 20 --queue 4", "ok: kill 2, .* all 22 checkpoints are whole");

    [Fact(DisplayName = "mutants.sh compiles all mutants, and a transcript finds one")]
    [Trait("Category", "Release")]
    [Trait("Runs", "Alone")] // Its build takes all cores.
    public Task Mutants() => RunAsync("mutants.sh --only judge-right-after-a-pause", "\n0 of 1 faults were found by nothing");

    [Fact(DisplayName = "run.sh times the failover after a kill")]
    [Trait("Category", "Release")]
    public Task Kill() => RunAsync("run.sh kill --rounds 1", "kill 1, .* ms without a write(?s:.*) 0 faults");

    [Fact(DisplayName = "handovers.sh finds no two workers after TERM, HUP, KILL and the loss of a host")]
    public Task Handovers() => RunAsync("handovers.sh --handovers 4", "4 handovers, never two workers");

    [Fact(DisplayName = "conformance.sh runs a case of the kit on three hosts")]
    [Trait("Area", "Vendors")]
    public Task Conformance() => RunAsync("conformance.sh --only libSaClm.so.3 --cases CTR-01", "libSaClm.so.3: 1 passed, 0 failed");

    [Fact(DisplayName = "conformance.sh finds no lost write after a kill, and dead handles after a drain")]
    [Trait("Area", "Vendors")]
    public Task Replication() => RunAsync(
        ["conformance.sh", "--only", "libSaCkpt.so.1", "--profile", "strict", "--cases", "NOD-04 MEM-02"], "libSaCkpt.so.1: 2 passed, 0 failed");

    [Fact(DisplayName = "conformance.sh finds that a standby misses no change, and that the active's role outlasts a restart")]
    [Trait("Area", "Vendors")]
    public Task Hot_standby() => RunAsync(
        ["conformance.sh", "--only", "libSaCkpt.so.1", "--cases", "TRK-12 TRK-13 TRK-14 ACT-19 ACT-20"],
        "libSaCkpt.so.1: 5 passed, 0 failed");

    [Fact(DisplayName = "conformance.sh runs membership cases with member relays as the nodes")]
    [Trait("Category", "Release")]
    public Task Member_nodes() =>
        RunAsync("conformance.sh --members --only libSaClm.so.0 --cases CV4-1", "libSaClm.so.0: 5 passed, 0 failed");
}

[Trait("Category", "Long")]
public sealed class FigureTrialSpecs(ITestOutputHelper output) : ShortTrials(output)
{
    [NeedsFact(Root, "strace", "sqlite3", DisplayName = "measure.sh times the lifecycle of a checkpoint")]
    [Trait("Category", "Release")]
    public Task Lifecycle() => RunAsync("measure.sh lifecycle --rounds 1 --warm 0 --seconds 1", $"\nthis +1 +[0-9.]+( +{Positive}){{4}} ");

    [Fact(DisplayName = "measure.sh reads what idle hosts use")]
    [Trait("Category", "Release")]
    public Task Idle() => RunAsync(
        "measure.sh idle --warm 0 --seconds 1 --threads", $@"\nthis +1 node3 +[0-9.]+ +{Positive} +{Positive}\.");

    [NeedsFact(Hiredis, DisplayName = "measure.sh times small writes beside large ones")]
    [Trait("Category", "Release")]
    public Task Bulk() => RunAsync(
        "measure.sh bulk --warm 0 --seconds 2 --mebibytes 2", $"2-MiB-node3 +{Positive} (?s:.*)64-B-beside +{Positive} ");

    [Fact(DisplayName = "measure.sh times the first write after 'checkpoint serve'")]
    [Trait("Category", "Release")]
    public Task First_write() => RunAsync($"measure.sh first-write --rounds 1 --host {Folder}/checkpointd", $"serve {Positive} ms");

    [Fact(DisplayName = "run.sh times fsync writes beside an unlink")]
    [Trait("Category", "Release")]
    public Task Unlink() => RunAsync("run.sh unlink --mebibytes 40", $"{Positive} fsync writes, .* the space was back");

    [NeedsFact(Root, DisplayName = "A host in 256 MiB is filled, overwritten, exported and joined within its limit")]
    [Trait("Category", "Release")]
    public Task Container() => RunAsync("run.sh container --mebibytes 256 --bytes 65536", "both replicas are equal");

    [NeedsFact(Root, DisplayName = "run.sh neighbors finds a cache at its limit, and a user who gets no error beside one who misbehaves")]
    [Trait("Category", "Release")]
    public Task Neighbors() => RunAsync(
        "run.sh neighbors --seconds 10 --cache 1 --mebibytes 400 --slowest 20000", "writes without OOM(?s:.*)standby ran the job(?s:.*)\n0 faults");

    [Fact(DisplayName = "run.sh takes queues of each type through a kill, a restart, an export and an import")]
    [Trait("Category", "Release")]
    public Task Backlog() => RunAsync("run.sh backlog --types list,zset,stream --jobs 5000", "ok: stream: each job came once and in order");

    [Fact(DisplayName = "run.sh shrinks queues of each type")]
    [Trait("Category", "Release")]
    public Task Shrinking() => RunAsync("run.sh shrinking --megabytes 20", "stream by pops: from");

    [NeedsFact("php", "npm", "/usr/share/php/Symfony/Component/Messenger/Bridge/Redis",
        DisplayName = "Symfony Messenger does every job while the primary and a worker are killed")]
    [Trait("Area", "RedisLibraries")]
    public Task Messenger() => RunAsync("run.sh messenger --kills 1", "ok: 0 of .* accepted jobs were not done");

    [NeedsFact("redis-server", "npm", DisplayName = "run.sh times libraries and a standby")]
    [Trait("Category", "Release")]
    public Task Applications() =>
        RunAsync(
            "run.sh applications --rows bullmq,cache,standby --sections 100 --warm 0 --rounds 1",
            "standby, this build: seconds to read");

    [NeedsFact("etcd", DisplayName = "run.sh times our followers beside etcd's watch, and finds each copy right")]
    [Trait("Category", "Release")]
    public Task Follower() => RunAsync(
        "run.sh follower --sections 1000 --seconds 1 --rounds 1 --warm 0", "Every copy was right(?s:.*)FollowAsync: .* times the changes");

    [NeedsFact("redis-server", DisplayName = "run.sh sweep times the calls of each interface")]
    [Trait("Category", "Release")]
    public Task Sweep() => RunAsync(
        "run.sh sweep --scales usual,large --sections 20 --handles 5 --milliseconds 10 --warm 0",
        $@"\| C: attach after a restart, per handle \| {Positive} ");

    [NeedsFact("redis-server", DisplayName = "Exports under load are as of one update")]
    [Trait("Category", "Release")]
    public Task Backup() => RunAsync("run.sh backup --checkpoints 2 --rounds 1 --warm 1", "each as of one update");

    [NeedsFact("redis-server", "openssl", Hiredis, DisplayName = "run.sh peers compares a row with Redis")]
    [Trait("Category", "Release")]
    public Task Peers() => RunAsync("run.sh peers --rounds 1 --row net-sync-1k-1 --server redis-server --json", $"\"operationsPerSecond\": ?{Positive}");

    [Fact(DisplayName = "run.sh limits reaches a limit and fails over")]
    [Trait("Category", "Release")]
    public Task Limits() => RunAsync(
        "run.sh limits --only iterations --kills 1", "ok: one more iteration: (?s:.*)1 failovers: (?s:.*)ok: an iteration");

    [NeedsFact("redis-server", DisplayName = "run.sh millions fills, exports and refills a checkpoint")]
    [Trait("Category", "Release")]
    public Task Millions() => RunAsync(
        "run.sh millions --sections 1000 --minutes 0 --only embedded --lease 20000",
        "ok: an iteration gave 1000 sections(?s:.*)refill / full sync of Redis");

    [NeedsFact("redis-server", DisplayName = "run.sh restore restores every section")]
    [Trait("Category", "Release")]
    public Task Restore() => RunAsync("run.sh restore --sections 1000 --minutes 0", "ok: 1000 sections: .* 0 wrong");

    [NeedsFact(
        Root, "nutcracker", "redis-cli", "curl", "jq", DisplayName = "several-clusters.sh runs the sample, and three clusters hold more")]
    [Trait("Category", "Release")]
    [Trait("Runs", "Alone")] // It makes 20,000 calls one after another, and each would wait for a core.
    public Task Several_clusters() => RunAsync("several-clusters.sh --seed 1", @"ok: one cluster holds \d+ accounts");

    [NeedsFact("prometheus", "promtool", "curl", "jq", DisplayName = "prometheus.sh tests the alerts and scrapes three hosts")]
    [Trait("Area", "Packaging")]
    public Task Prometheus() => RunAsync("prometheus.sh --no-faults", @"three hosts serve \(after(?s:.*)programs write \(after");
}

[Trait("Category", "Long")]
public sealed class NetworkTrialSpecs(ITestOutputHelper output) : ShortTrials(output)
{
    [NeedsFact(Root, "ip", "openssl", PostgreSql, DisplayName = "run.sh handshakes breaks handshakes off without harm")]
    [Trait("Category", "Release")]
    public Task Handshakes() => RunAsync("run.sh handshakes --rounds 0 --points 8", $"{Positive} handshakes broken off, .* 0 faults");
}

/// <summary>A host must be back before the calls that wait for it time out.</summary>
[Trait("Runs", "Alone")]
[Trait("Category", "Long")]
public sealed class RestartTrialSpecs(ITestOutputHelper output) : ShortTrials(output)
{
    private const string Upgraded = "(?s)upgrade node3: .*0.10 has imported.*downgrade node3: .*raise: .*0.10 is refused.*nothing lost";

    [Fact(DisplayName = "run.sh restarts restarts each host under load")]
    [Trait("Category", "Release")]
    public Task Restarts() => RunAsync("run.sh restarts --rounds 1", $"3 restarts: {Positive} writes, 0 errors, .* 0 faults");

    [Fact(DisplayName = "run.sh shards stops no leased shard when hosts restart or a node pauses")]
    [Trait("Category", "Release")]
    public Task Shards() => RunAsync("run.sh shards --shards 30 --idle 1", "ok: after a node's pause .*: 31 starts, 0 stops");

    [Fact(DisplayName = "run.sh deployment replaces each process, kills a node at full hosts, and loses no change")]
    [Trait("Category", "Release")]
    [Trait("Runs", "Alone")] // It judges how long actors wait.
    public Task Deployments() => RunAsync("run.sh deployment --shards 200 --rounds 1", "ok: 0 acknowledged changes are lost");

    [NeedsFact(History, DisplayName = "run.sh leases finds no two owners after a restart of all hosts, and beside the package of 0.10")]
    [Trait("Category", "Release")]
    public Task Leases() => RunAsync(
        "run.sh leases --cases restart,previous",
        "ok: the owner reconnects(?s:.*)ok: an owner with 0.10 takes its lease back(?s:.*)ok: an owner beside 0.10 releases",
        "--set checkpoint.replication.detection=20s");

    // The machine may be noisy, so these allow any gap that a client survives.
    [NeedsFact(History, DisplayName = "run.sh upgrade upgrades hosts of 0.10 one by one, takes them back, and raises the protocol")]
    public Task Upgrade() => RunAsync("run.sh upgrade --gap 10000 --lease 10000", Upgraded, hostOptions: "");

    [NeedsFact(History, "etcd", "openssl", DisplayName = "run.sh upgrade does the same with etcd and TLS")]
    [Trait("Category", "Release")]
    public Task Upgrade_with_etcd() => RunAsync("run.sh upgrade --etcd --gap 10000 --lease 10000", Upgraded, hostOptions: "");
}

/// <summary>The bursts take all cores, and a host must be back before its handles expire.</summary>
[Trait("Runs", "Alone")]
[Trait("Category", "Long")]
public sealed class CarrierTrialSpecs(ITestOutputHelper output) : ShortTrials(output)
{
    private const string Small =
        "run.sh carrier --actives 2 --sections 1500 --burst 3000 --pause 1 --takeover-sections 5000 --round-trip 1";

    [Fact(DisplayName = "run.sh carrier finds the standby's copy right after each event, with a host on each node and with relays")]
    public Task Carrier() => RunAsync(Small, "\n22 events, 0 faults");

    [NeedsFact(History, DisplayName = "run.sh carrier finds the standby's copy right with the C library of 0.10")]
    [Trait("Category", "Release")]
    public Task Old_library() => RunAsync(
        $"{Small} --layouts relays --old-library "
        + "--events burst,sigstop,busy,rolling-restart,standby-relay,active-relay,stop-all,kill-standby,kill-active",
        "\n10 events, 0 faults");

    [NeedsFact(History, DisplayName = "run.sh carrier finds the standby's copy right with a host of 0.10 on each node")]
    [Trait("Category", "Release")]
    public Task Old_hosts() => RunAsync(
        $"{Small} --layouts hosts --old-hosts --lease 20000 --events burst,sigstop,busy,kill-standby,takeover", "\n6 events, 0 faults");

    [NeedsFact(History, DisplayName = "run.sh carrier finds the standby's copy right with hosts and relays of 0.10")]
    [Trait("Category", "Release")]
    public Task Old_relays() => RunAsync(
        $"{Small} --layouts relays --old-hosts --lease 20000 --events sigstop,standby-relay,active-relay", "\n4 events, 0 faults");
}

/// <summary>These pause or cut off a host, and wait until its lease is over or it is found silent.</summary>
[Trait("Runs", "Alone")]
[Trait("Category", "Long")]
public sealed class ShortLeaseTrialSpecs(ITestOutputHelper output) : ShortTrials(output)
{
    private const string EarlyDetection = "--set checkpoint.replication.detection=4s";

    /// <summary>An outage of the journal must outlast the lease, to show that renewing it needs no journal.</summary>
    private const string DefaultLease = "--set checkpoint.replication.detection=10s";

    [NeedsFact(PostgreSql, DisplayName = "run.sh finds that writes continue while the journal is stopped")]
    public Task Journal_stop() => RunAsync(
        "run.sh journal-stop --seconds 2", @"\(stop\)(?s:.*)put: exit code 0(?s:.*): 0 faults", DefaultLease);

    [NeedsFact(PostgreSql, DisplayName = "run.sh finds that writes continue while the journal hangs")]
    [Trait("Category", "Release")]
    public Task Journal_hang() => RunAsync(
        "run.sh journal-hang --seconds 2", @"\(hang\)(?s:.*)put: exit code 0(?s:.*): 0 faults", DefaultLease);

    [NeedsFact(Root, "etcd", "nft", "wirefilter", DisplayName = "run.sh soak loses nothing through a kill and a slow link")]
    [Trait("Category", "Release")]
    public Task Soak() => RunAsync(
        "run.sh soak --minutes 1 --every 30",
        $"the standby's copy(?s:.*)0 of {Positive} changes of deployed actors"
        + $"(?s:.*)never restarted(?s:.*)kill 1(?s:.*)lack 0 of {Positive} (?s:.*)nothing is lost",
        "--set checkpoint.replication.detection=10s --set checkpoint.replication.lease=4s");

    [Fact(DisplayName = "run.sh churn replaces checkpoints, and prints the memory of hosts, a relay and a mirror")]
    [Trait("Category", "Release")]
    public Task Churn() => RunAsync(
        "run.sh churn --minutes 1 --checkpoints 200",
        $"{Positive} steps(?s:.*)node3 has paused(?s:.*)relay1 has gone(?s:.*)mirror1 has gone",
        EarlyDetection);

    [Fact(DisplayName = "run.sh pair finds each total of the sample Charging right, and no timer lost, in each kind of takeover")]
    [Trait("Category", "Release")]
    public Task Pair() => RunAsync(
        "run.sh pair --sections 2000 --takeovers 12 --rate 200",
        $"ok: 12 takeovers, {Positive} requests, {Positive} repeated, {Positive} timers fired by a successor, 0 faults",
        EarlyDetection);

    [Fact(DisplayName = "run.sh times the failover after a pause")]
    public Task Pause() => RunAsync(
        "run.sh pause --rounds 1", "kill 1, .* ms without a write(?s:.*) 0 faults", EarlyDetection);

    [Fact(DisplayName = "run.sh finds stale reads whole under writes, and answered by the last host")]
    public Task Stale() => RunAsync(
        "run.sh stale --reads 1000 --store",
        $"{Positive} stale reads .* 0 faults",
        "--set checkpoint.replication.detection=10s --set checkpoint.replication.lease=4s");

    [Fact(DisplayName = "measure.sh times 'checkpoint force' after the loss of the majority")]
    [Trait("Category", "Release")]
    public Task Majority() => RunAsync("measure.sh majority --rounds 1", "round 1: [0-9.]+ s until it served", EarlyDetection);

    [NeedsFact(Root, "ip", "etcd", "openssl", DisplayName = "run.sh times the loss of a machine with a host and a member of etcd")]
    [Trait("Category", "Release")]
    public Task Machine() => RunAsync(
        "run.sh machine --rounds 1 --seconds 1",
        $"etcd away for 1 s: {Positive} rounds(?s:.*)1 cuts, 0 faults",
        EarlyDetection);

    [Fact(DisplayName = "run.sh redis finds every write, no torn transaction, one holder of a lock and final expiries under each fault")]
    public Task Redis() => RunAsync(
        "run.sh redis --faults 3",
        $"{Positive} writes, none lost; {Positive} transactions, none torn; {Positive} locks"
        + $".* {Positive} late extensions and {Positive} expiries.* {Positive} changes of four collections.* {Positive} messages"
        + $".* {Positive} pipelines.* {Positive} stream entries",
        "--set checkpoint.replication.detection=10s");

    [NeedsFact(Root, "ip", PostgreSql, DisplayName = "run.sh queues finds no job twice and no worker stuck after a cut and a kill")]
    public Task Queues() => RunAsync(
        "run.sh queues --faults 2",
        $"BLMOVE: {Positive} jobs, none handed out twice, none lost(?s:.*)BRPOP: {Positive} jobs(?s:.*)no worker stuck",
        "--set checkpoint.replication.detection=10s");

    [Fact(DisplayName = "run.sh relays loses nothing when relays and hosts are killed and paused")]
    public Task Relays() => RunAsync(
        "run.sh relays --relays 2 --minutes 0 --gap 10000",
        $"{Positive} writes, none lost.* 0 beside another",
        "--set checkpoint.replication.detection=10s --set checkpoint.replication.lease=4s");

    [Fact(DisplayName = "run.sh members finds that all trackers agree when member relays and hosts are killed and paused")]
    public Task Members() => RunAsync(
        "run.sh members --relays 2 --minutes 0",
        $"{Positive} changes, with 0 disagreements(?s:.*); 0 wrote after their departure",
        "--set checkpoint.replication.detection=10s --set checkpoint.replication.lease=4s");

    [NeedsFact(Root, "ip", PostgreSql, DisplayName = "run.sh catch-up loses nothing, though catching up outlasts the startup timeout")]
    public Task Catch_up() => RunAsync(
        "run.sh catch-up --rounds 1 --mebibytes 100 --megabits 40",
        $"catching up: {Positive} MiB copied(?s:.*)all 100 MiB were there",
        $"{EarlyDetection} --set checkpoint.startup-timeout=20s");
}
