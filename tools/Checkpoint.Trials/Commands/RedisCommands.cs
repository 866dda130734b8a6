using Checkpoint.Trials.Applications;
using Checkpoint.Trials.Redis;
using static Checkpoint.Trials.Commands.OptionKinds;
using static Checkpoint.Trials.Commands.Steps;

namespace Checkpoint.Trials.Commands;

/// <summary>The trials with Redis clients.</summary>
internal static class RedisCommands
{
    public static TrialCommand[] All =>
    [
        new(
            "redis",
            """
            Kills three hosts, pauses them and slows their links, under Redis clients.
            No acknowledged write may be lost, no transaction, collection or stream be torn, no lock have two holders, and no
            expired key come back. Each pipeline must keep its order, no abandoned write may replace a later one, no
            subscriber may miss a message, and no command may fail before the first fault.
            """,
            [
                Number("faults", 50, "The number of faults", min: 0),
                Number("detection", 1500, "The detection time in milliseconds; above 3000, waiting commits are refused and repeated"),
                Switch("tls", "Redis clients use TLS (openssl)"),
            ],
            options => [BuildHost, .. If(options.Has("tls"), HostCertificate)],
            options => new RedisFaultTrial(options)),
        new(
            "queues",
            """
            Kills, pauses and cuts off three hosts under two job queues (root, iproute2, PostgreSQL).
            The workers of one queue use BLMOVE, and those of the other BRPOP, all with TLS. No job may be handed out twice,
            only a BRPOP that fails may lose one, and every worker must get jobs after every fault.
            """,
            [Number("faults", 50, "The number of faults", min: 0)],
            _ => [BuildHost, "use_machines_with_tls 3", "issue node IP:10.78.0.11,IP:10.78.0.12,IP:10.78.0.13", "use_postgresql"],
            options => new QueueTrial(options)),
        new(
            "backlog",
            """
            Takes long job queues through a kill, a restart of all hosts, an export and an import.
            Every job must come out once and in order, and no host may be evicted. It also times pops and a deletion.
            """,
            [
                Text("types", "list", "Some of list, zset and stream, with commas; each gets one queue"),
                Number("jobs", 1_000_000, "The length of each queue", min: 10),
                Number("bytes", 1000, "The size of a job"),
                Number("mebibytes", 2048, "checkpoint.replication.memory-max"),
                Switch("tls", "Redis clients use TLS (openssl)"),
            ],
            options => [BuildHostAndTool, .. If(options.Has("tls"), HostCertificate)],
            options => new BacklogTrial(options)),
        new(
            "shrinking",
            """
            Shrinks long job queues to a tenth, by one trim and by pops, on three hosts with stores.
            Each must then take at most 1.5 times the memory of a new key, and have the right jobs. It also times other writes.
            """,
            [
                Text("types", "list,zset,stream", "Which of them, with commas"),
                Text("ways", "trim,pops", "Which of them, with commas"),
                Number("megabytes", 500, "The size of each queue", min: 10),
                Switch("tls", "Redis clients use TLS (openssl)"),
            ],
            options => [BuildHost, .. If(options.Has("tls"), HostCertificate)],
            options => new ShrinkingTrial(options)),
        new(
            "messenger",
            """
            Kills hosts and workers under Symfony Messenger, which uses a consumer group (the packages of ./test.sh --long).
            Every accepted job must be done, and none may be delivered again after its acknowledgement was answered.
            """,
            [Number("kills", 20, "How often a host and a worker are killed", min: 0)],
            _ => [BuildHost, "copy_redis_libraries"],
            options => new MessengerTrial(options)),
        new(
            "neighbors",
            """
            Lets one Redis user misbehave beside another on three small hosts (root).
            First a cache is written at full speed, and must stay within a tenth of its limit. Then one user fills its
            database, leaves replies unread and requests unfinished, pipelines slow scripts, takes every connection and sends
            wrong passwords. Halfway its limit is removed, so that it fills the hosts, and a leader job has to fail over.
            The other user may get no error, and no host may end, be evicted or exceed its memory.
            """,
            [
                Number("seconds", 180, "How long the user misbehaves"),
                Number("cache", 120, "Seconds for which the cache is written"),
                Number("mebibytes", 512, "The memory of each host"),
                Number("slowest", 1000, "Milliseconds that a SET of the other user may take"),
                Switch("tls", "Redis clients use TLS (openssl)"),
            ],
            options => [BuildHostAndTool, $"contain_hosts {options.Number("mebibytes")}", .. If(options.Has("tls"), HostCertificate)],
            options => new NeighborTrial(options)),
        new(
            "applications",
            """
            Times real Redis libraries and AIS programs, by turns with Redis (the packages of ./test.sh --long).
            Each library has 20 clients at the primary. The hosts have stores, and Redis has two replicas and appendonly yes.
            """,
            [
                Text("rows", ApplicationBench.Rows, "Which of them, with commas"),
                Text("against", null, "Also run the hosts of this revision"),
                Server(),
                Number("sections", 40_000, "Of each of the five AIS programs", min: 2),
                Number("warm", 2, "Rounds of each library that do not count; the first one has ten times as many", min: 0),
                Rounds(5),
            ],
            options =>
            [
                BuildHost, "build_c Applications/standby.c", LinkServer(options),
                .. If(ApplicationBench.NeedsLibraries(options), "copy_redis_libraries"),
                .. options.Has("against") ? [$"add_hosts_of {options.Text("against")}"] : Array.Empty<string>(),
            ],
            options => new ApplicationBench(options)),
        new(
            "waiters",
            """
            Times a push at one host to a blocked Redis client at another (redis-tools).
            It then measures what 5,000 idle waiters cost the hosts and other clients.
            """,
            [Rounds(5)],
            _ => [NeedRedisBenchmark, BuildHost],
            options => new WaiterBench(options)),
    ];
}
