using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Checkpoint.Simulation;

const string Usage = "Checkpoint.Simulation --schedules N --seed S --kind "
    + "faulty|sliced|throwing|owners|names|actives|disks|journals|upgrades|remotes|transactions|firewalls|redis|sick|standbys|moves"
    + "|leaders|all [--transcript FILE]";

using var stop = new CancellationTokenSource();
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);

try
{
    var kinds = One("--kind") is "all" ? Enum.GetValues<ScheduleKind>()
        : Enum.TryParse<ScheduleKind>(One("--kind"), ignoreCase: true, out var kind) && Enum.IsDefined(kind) ? [kind] : throw new FormatException($"--kind {One("--kind")}?");
    var (count, first) = (Number("--schedules"), Number("--seed"));
    var transcript = args.Contains("--transcript") ? One("--transcript") : null;
    var (isClean, done, start) = (true, 0L, Stopwatch.GetTimestamp());
    foreach (var each in kinds)
    {
        var (began, processor) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        var run = new ScheduleRun(each, (ulong)first, count) { Transcript = transcript };
        run.Run(transcript is null ? Environment.ProcessorCount : 1, stop.Token);
        foreach (var violation in run.Violations)
            Console.WriteLine($"BROKEN {violation}");
        Console.WriteLine(run.Summary(Stopwatch.GetElapsedTime(began), Environment.CpuUsage.TotalTime - processor));
        isClean &= !run.Violations.Any();
        done += run.Done;
    }

    if (kinds.Length > 1)
        Console.WriteLine($"all: {done} schedules, {done / Stopwatch.GetElapsedTime(start).TotalMinutes:0} a minute, {(isClean ? "none" : "some")} broken");
    return isClean ? 0 : 1;
}
catch (FormatException wrong)
{
    Console.Error.WriteLine($"{wrong.Message}\n{Usage}");
    return 2;
}

string One(string name) => Array.IndexOf(args, name) is var at and >= 0 && at + 1 < args.Length ? args[at + 1] : throw new FormatException($"{name} is needed");

int Number(string name) => int.TryParse(One(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
    ? number
    : throw new FormatException($"{name} {One(name)} is no number");

void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    stop.Cancel();
}
