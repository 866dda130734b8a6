using Checkpoint.Trials.Followers;
using Checkpoint.Trials.Pairs;
using static Checkpoint.Trials.Commands.OptionKinds;
using static Checkpoint.Trials.Commands.Steps;

namespace Checkpoint.Trials.Commands;

/// <summary>The trials of hot standbys in .NET.</summary>
internal static class StandbyCommands
{
    public static TrialCommand[] All =>
    [
        new(
            "pair",
            """
            Takes the sample Charging through takeovers under load. No total may be wrong, and no timer may be lost.
            The active is killed, frozen or deployed, alone or with its host, while the standby is warm or has just started. Twelve
            takeovers have each of these cases. One instance uses a host's socket, and the other is a cluster client with TCP.
            Callers repeat requests after each takeover. It prints the time from each election to the start of the work.
            """,
            [
                Number("sections", 100_000, "The number of sessions", min: 4 * ChargeCallers.Count),
                Number("takeovers", 100, "The number of takeovers"),
                Number("rate", 1000, "Requests per second", max: 1000 * ChargeCallers.Count),
            ],
            _ => [$"{BuildHost} Charging"],
            options => new PairTrial(options)),
        new(
            "follower",
            """
            Times our two followers and etcd's watch behind a round trip of 1 ms, by turns (etcd).
            Each lists all sections, and then follows eight writers at their full rate. So a follower that keeps up gets as many changes
            as its service takes writes, and etcd syncs each to the disk. Each copy must end equal to what was written.
            """,
            [
                Number("sections", 100_000, "Sections of 200 bytes", min: 8),
                Number("seconds", 5, "How long the writers run in a round"),
                Rounds(3),
                Number("warm", 2, "Rounds before the measurement", min: 0),
            ],
            _ => [NeedEtcd, BuildHost],
            options => new FollowerBench(options)),
    ];
}
