// The scripts beside this file run this program as "Checkpoint.Trials TRIAL --NAME VALUE...". Each explains its trial with --help.
using System.Runtime.InteropServices;
using Checkpoint.Trials;
using Checkpoint.Trials.Backups;
using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Gossip;
using Checkpoint.Trials.Handshakes;
using Checkpoint.Trials.Limits;
using Checkpoint.Trials.Millions;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Procedures;
using Checkpoint.Trials.Redis;
using Checkpoint.Trials.Relays;
using Checkpoint.Trials.Restarts;
using Checkpoint.Trials.Stale;
using Checkpoint.Trials.Stores;
using Checkpoint.Trials.Takeovers;
using Checkpoint.Trials.Upgrades;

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
        [var name, .. var options] => RunAsync(TrialOf(name, new TrialOptions(options) { Cancel = stop.Token })),
        [] => throw new FormatException("The scripts in tools/Checkpoint.Trials run this program."),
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

static async Task RunAsync(Trial trial)
{
    var report = await trial.RunAsync();
    Environment.ExitCode = report.Faults.Count == 0 ? 0 : 1;
}

static Trial TrialOf(string name, TrialOptions options) => name switch
{
    "backup" => new BackupTrial(options),
    "catch-up" => new CatchUpTrial(options),
    "collections" => new CollectionBench(options),
    "container" => new ContainerTrial(options),
    "faults" => new FaultTrial(options),
    "gossip" => new GossipTrial(options),
    "handshakes" => new HandshakeTrial(options),
    "journal-outage" => new JournalOutageTrial(options),
    "journals" => new JournalComparison(options),
    "limits" => new LimitTrial(options),
    "machines" => new MachineTrial(options),
    "members" => new MemberTrial(options),
    "millions" => new MillionsTrial(options),
    "neighbors" => new NeighborTrial(options),
    "partitions" => new PartitionTrial(options),
    "peers" when options.Text("row") == "cold" => new ColdTrial(options),
    "peers" when options.Text("row") == "disk" => new DiskTrial(options),
    "peers" when options.Text("row") == "resp" => new RedisBench(options),
    "peers" => new PeerTrial(options),
    "queues" => new QueueTrial(options),
    "redis" => new RedisFaultTrial(options),
    "relay-figures" => new RelayFigures(options),
    "relays" => new RelayTrial(options),
    "restarts" => new RestartTrial(options),
    "restore" => new RestoreTrial(options),
    "stale" => new StaleReadTrial(options),
    "stores" => new StoreFaultTrial(options),
    "takeovers" => new TakeoverTrial(options),
    "unlink" => new UnlinkTrial(options),
    "upgrade" => new UpgradeTrial(options),
    "waiters" => new WaiterBench(options),
    _ => throw new FormatException($"No trial is called {name}."),
};
