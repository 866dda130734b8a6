// run.sh calls this program twice: "plan" reads the user's command line, and "start" runs the trial once the shell has set it up.
using System.Runtime.InteropServices;
using Checkpoint.Trials;
using Checkpoint.Trials.Commands;
using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Leases;
using Checkpoint.Trials.Millions;
using Checkpoint.Trials.Procedures;

using var stop = new CancellationTokenSource();
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);

try
{
    await (args switch
    {
        ["mortal", var socket] => ProgramFaults.RunAsync(socket, stop.Token),
        ["witness", var tool, .. var sockets] => new Witness(tool, sockets).RunAsync(Console.In, Console.Out, stop.Token),
        ["embedded", .. var settings] => EmbeddedHost.RunAsync(settings, stop.Token),
        ["akka", var package, .. var options] => PackageContext.RunNodeAsync(package, options),
        ["plan", var file, .. var words] => PlanAsync(file, words),
        ["start", var name, .. var options] => RunAsync(TrialCommands.Create(name, new TrialOptions(options) { Cancel = stop.Token })),
        _ => throw new FormatException("Start this program with tools/Checkpoint.Trials/run.sh."),
    });
}
catch (Exception failure) when (failure is FormatException or OperationCanceledException)
{
    Console.Error.WriteLine(failure.Message);
    Environment.ExitCode = failure is FormatException ? 2 : 1;
}

void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    stop.Cancel();
}

static Task PlanAsync(string file, string[] words) => File.WriteAllLinesAsync(file, TrialCommands.Plan(words, Console.Out));

static async Task RunAsync(Trial trial)
{
    var report = await trial.RunAsync();
    Environment.ExitCode = report.Faults.Count == 0 ? 0 : 1;
}
