using Checkpoint.Trials.Restarts;
using Checkpoint.Trials.Upgrades;
using static Checkpoint.Trials.Commands.OptionKinds;
using static Checkpoint.Trials.Commands.Steps;

namespace Checkpoint.Trials.Commands;

/// <summary>The trials that restart one host after another, as an operator does.</summary>
internal static class UpgradeCommands
{
    public static TrialCommand[] All =>
    [
        new(
            "restarts",
            """
            Restarts three hosts in turn under C and .NET writers.
            No client may see an error, no acknowledged write may be lost, and every host must return to the same cluster.
            """,
            [
                Number("rounds", 10, "Restarts of each host"),
                Switch("busy", "Two loops compute beside it; no host may be evicted unless the whole machine stood still"),
            ],
            _ => [BuildHost, BuildWriter, "build_c Restarts/stops.c"],
            options => new RestartTrial(options)),
        new(
            "catch-up",
            """
            Checks that "status --expect" is a safe signal to go on (root, iproute2, PostgreSQL).
            A slow link joins two hosts without stores. As soon as the command succeeds at either host, or the ready file
            appears, the older host is killed, and the other must have all the content.
            """,
            [
                Rounds(20),
                Number("mebibytes", 500, "The size of the content"),
                Number("megabits", 400, "The link's rate per second, in each direction"),
                Text("hosts", null, "The hosts are of this revision, and only the command line is of this build"),
            ],
            SetUpCatchUp,
            options => new CatchUpTrial(options)),
        new(
            "upgrade",
            """
            Upgrades three hosts of the last release one at a time under C and .NET writers, takes them back, and raises the protocol.
            One host is upgraded; hosts of both releases are drained and killed; all are upgraded; and all go back.
            Then all are upgraded again, "checkpoint upgrade" raises the protocol, and a host of the last release must be refused.
            Relays, a mirror, libraries and command lines of each release are used with the hosts of the other one.
            Each step checks the calls' history, the Redis keys and the mirror's copy.
            The last release is built from the history, and kept in .build/revisions.
            """,
            [
                Switch("etcd", "Use etcd and TLS instead of SQLite (etcd-server, openssl)"),
                Number("gap", 500, "Milliseconds for which a planned step may stop the writes at other hosts"),
                Number("lease", null, "The lease and the detection time of all hosts, in milliseconds", max: 10_000),
                Switch("only-build", "Only build the last release, and print the path of its host"),
            ],
            SetUpUpgrade,
            options => new UpgradeTrial(options))
        {
            Start = options => options.Has("only-build") ? "print_release_host" : RunTrial,
        },
    ];

    private static string[] SetUpCatchUp(TrialOptions options)
    {
        string[] revision = options.Has("hosts") ? [$"use_hosts_of {options.Text("hosts")}"] : [];
        return [BuildHostAndTool, .. revision, "use_machines_with_postgresql 2"];
    }

    private static string[] SetUpUpgrade(TrialOptions options)
    {
        if (options.Has("only-build"))
            return [UseEarlierRelease];

        // The trial names its credentials, and its hosts with TLS have no secret.
        var etcd = If(options.Has("etcd"), NeedEtcd, HostCertificate, ClientCertificate);
        return ["unset CHECKPOINT_SECRET_FILE", BuildHostAndTool, BuildWriter, BuildCaller, .. etcd, UseEarlierRelease];
    }
}
