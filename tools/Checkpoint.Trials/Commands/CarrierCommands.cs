using Checkpoint.Trials.Carrier;
using static Checkpoint.Trials.Commands.OptionKinds;
using static Checkpoint.Trials.Commands.Steps;

namespace Checkpoint.Trials.Commands;

/// <summary>The trial of a carrier's deployment, with programs for OpenSAF's interface.</summary>
internal static class CarrierCommands
{
    public static TrialCommand[] All =>
    [
        new(
            "carrier",
            """
            Checks that a hot standby misses no change of five actives, through bursts, pauses, restarts and kills.
            Each active has an asynchronous collocated checkpoint, in which calls begin, change and end all the time. In the
            layout "hosts", each of six nodes has a host. In "relays", two actives and the standby have relays instead.
            After each event, the checkpoints must equal what the actives had acknowledged, and the standby's copy must equal
            the checkpoints. Only a kill of the host on an active's machine may lose writes, and only the last ones before it.
            Some calls begin without data. The event "takeover" has its own cluster with a slow network, and a single active.
            Its standby has fallen behind, and must have the whole copy after saCkptActiveReplicaSet and one dispatch.
            The standby's memory may grow with the sections, but not with the changes. Carrier/rates.sh measures its speed.
            """,
            [
                Text("layouts", null, "Only hosts, or only relays"),
                Text("events", null, "Only these, with commas between them; a wrong name lists all"),
                Number("actives", 5, "With fewer actives there are fewer nodes, which start sooner", min: 2, max: 5),
                Number("sections", 40_000, "Sections of 1 kB for each active"),
                Number("rate", 500, "Writes per second of each active"),
                Number("burst", 10_000, "Writes of each active in a burst"),
                Number("pause", 60, "Seconds for which the standby is stopped or does not dispatch", min: 0),
                Number("takeover-sections", 400_000, "Sections of 1 kB at the takeover"),
                Number("round-trip", 20, "Milliseconds between any two nodes at the takeover", min: 0),
                Number("silence", 30, "Seconds without a callback after which a copy that differs is wrong"),
                Number("lease", null, "The lease and the detection time of all hosts, in milliseconds"),
                Text("library", null, "The full path of a folder with another libSaCkpt.so.1"),
                Switch("old-library", "Use the C library of the last release"),
                Switch("old-hosts", "Use the hosts and relays of the last release"),
            ],
            SetUp,
            options => new CarrierTrial(options)),
    ];

    private static string[] SetUp(TrialOptions options)
    {
        if (options.Has("library") && options.Has("old-library"))
            throw new FormatException("--library and --old-library exclude each other");

        // The trial chooses the library itself, since old hosts may go with the new library.
        var release = If(options.Has("old-library") || options.Has("old-hosts"), UseEarlierRelease, "unset LD_LIBRARY_PATH");
        return [BuildHost, BuildHotStandby, .. release];
    }
}
