using System.Globalization;
using System.Net.Sockets;
using Checkpoint.Client;

namespace Checkpoint.Cli.Active;

/// <summary>
/// The child of <see cref="ActiveRun"/> that holds the session, and so the leadership. It waits to become the leader, runs the program
/// once, and resigns when the program's last descendant is gone. Its channel carries the plan and then signals, one byte each; end of file
/// means that <c>run</c> is dead. Its exit code is the one for <c>run</c>, unless it writes a byte first, which means that the program did
/// not run to completion.
/// </summary>
internal sealed class Supervisor(RunPlan plan, Socket channel, Socket beacon, Terminal terminal) : IDisposable
{
    /// <summary>Followed by the descriptors of channel and beacon. The Pacemaker agent knows a supervisor by it.</summary>
    public const string Argument = "--supervise";

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>After so long without a host it says why, and goes on waiting.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(10);

    private readonly ActiveProgram _program = new(plan, terminal);
    private readonly CancellationTokenSource _over = new();

    /// <summary>The first reason to end counts. Null: the program has not run to its end.</summary>
    private readonly TaskCompletionSource<int?> _exitCode = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private volatile string? _whyLost;
    private volatile bool _hasStarted;

    /// <summary>The entry point of the process. Call it on the main thread.</summary>
    public static async Task<int> RunAsync(string channelDescriptor, string beaconDescriptor, Terminal terminal)
    {
        RunPlan? plan = null;
        try
        {
            Posix.NameThread("run-supervisor"); // `killall checkpoint` must leave one of the two processes to clean up.
            Posix.BecomeSubreaper();
            var (channel, beacon) = (Adopt(channelDescriptor), Adopt(beaconDescriptor));
            using (var reader = new BinaryReader(new NetworkStream(channel)))
                plan = RunPlan.Read(reader);
            using var supervisor = new Supervisor(plan, channel, beacon, terminal);
            if (await supervisor.ContendAsync() is { } exitCode)
                return exitCode;
            channel.Send([1], SocketFlags.None, out _); // It fails when run is dead.
            return ExitCode.Ok;
        }
        catch (EndOfStreamException)
        {
            return ExitCode.Interrupted; // run died before it sent the plan.
        }
        catch (Exception fault) when (fault is CliFailure or CheckpointException)
        {
            var failure = fault is CheckpointException refused ? CliFailure.Refused(refused.Status, refused.Reason) : (CliFailure)fault;
            FailureReport.Write(terminal, failure, plan?.Json ?? false);
            return failure.ExitCode;
        }
    }

    public void Dispose()
    {
        lock (_over)
        {
            _exitCode.TrySetResult(null);
            _over.Dispose();
        }
    }

    private static Socket Adopt(string descriptor)
    {
        var number = int.Parse(descriptor, CultureInfo.InvariantCulture);
        Posix.SetInherited(number, false);
        return new Socket(new SafeSocketHandle(number, ownsHandle: false)); // Open until the process ends.
    }

    private async Task<int?> ContendAsync()
    {
        new Thread(Listen) { IsBackground = true, Name = "signals from run" }.Start();
        var options = new CheckpointClientOptions
        {
            Transport = ClientTransport.Socket,
            SocketPath = plan.Socket,
            ClientName = $"checkpoint-run {plan.Run}",
            SilenceMax = TimeSpan.FromMinutes(1), // There is no other host to go to, and a leadership ends with its lease.
        };
        // Accept any host that listens at the socket, now or later. A frozen supervisor keeps its claim, because its program may run on.
        await using var client = CheckpointClient.Create(options, turnLost: (_, why) => _whyLost = why, use: Client.Connection.SessionUse.Everything);
        var watching = WatchOthersAsync(client);
        await using var late = terminal.Clock.CreateTimer(_ => OnLate(client), null, plan.TryFor ?? SilenceMax, Timeout.InfiniteTimeSpan);
        try
        {
            await client.RunAsActiveAsync(plan.Name, (fencing, lost) => LeadAsync(client, fencing, lost), _over.Token);
        }
        catch (OperationCanceledException) when (_over.IsCancellationRequested)
        {
            // End has set the exit code.
        }
        finally
        {
            End(null);
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // A refusal has reached the call above too.
        }

        return await _exitCode.Task;
    }

    private async Task LeadAsync(CheckpointClient client, long fencing, CancellationToken lost)
    {
        _whyLost = null;
        if (ProcessTree.IsStopped(plan.Run))
        {
            End(plan.TryFor is null ? null : ExitCode.NotLeader);
            return;
        }

        var record = new RunningRecord(client, plan.Name, beacon, terminal);
        await record.TakeAsync(lost);
        _hasStarted = true;
        var running = Task.Factory.StartNew(() => _program.Run(fencing, record.Lease, lost), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await record.KeepUntilAsync(running);
        try
        {
            var status = await running;
            Report(status);
            End(status < 0 ? Posix.SignalBase - status : status);
        }
        catch (OperationCanceledException)
        {
            End(null); // Lost just before the start. The beacon is closed, so this supervisor cannot lead again.
        }
    }

    private void Report(int? status)
    {
        if (status is null)
            terminal.Log(_over.IsCancellationRequested
                ? "checkpoint run has ended; the program was killed"
                : $"lost leadership, because {_whyLost ?? "checkpoint run was stopped"}; the program was killed{(plan.TryFor is null ? ", and restarts at the next election" : "")}");
        else if (status != 0 || plan.TryFor is null) // cron mails every line.
            terminal.Log(status < 0 ? $"the program was ended by signal {-status}" : $"the program has ended with exit code {status}");
    }

    private Task WatchOthersAsync(CheckpointClient client) => ActiveCheckpoint.UntilAsync(client, AskInterval, async checkpoint =>
    {
        if (_hasStarted || await client.OwnerAsync(checkpoint, ActiveNames.SectionOf(plan.Name), _over.Token) is not { IsAsker: false })
            return _hasStarted;
        if (plan.TryFor is null)
            terminal.Error.WriteLine($"checkpoint: waits as a standby: another program is the leader of {plan.Name}");
        else if (!_hasStarted)
            End(ExitCode.NotLeader);
        return true;
    }, _over.Token);

    private void OnLate(CheckpointClient client)
    {
        if (_hasStarted || _exitCode.Task.IsCompleted)
            return;
        var whyAway = client.Status == ConnectionStatus.Connected ? null : client.Calls.Trouble.Why;
        if (plan.TryFor is not null)
            GiveUpTrying(whyAway is null ? "" : $" ({whyAway})");
        else if (whyAway is not null)
            terminal.Error.WriteLine($"checkpoint: waits for its host: {whyAway}");
    }

    private void GiveUpTrying(string cause)
    {
        var failure = CliFailure.Refused(
            AisStatus.TryAgain, $"the leadership of {plan.Name} was not decided within --timeout{cause}; the program was not started");
        FailureReport.Write(terminal, failure, plan.Json);
        End(failure.ExitCode);
    }

    private void Listen()
    {
        var signal = new byte[1];
        while (channel.Receive(signal, SocketFlags.None, out _) > 0)
            if (!_program.Signal(signal[0]) && signal[0] is Posix.Terminate or Posix.Hangup or Posix.Quit)
                End(signal[0] == Posix.Terminate ? null : Posix.SignalBase + signal[0]);
        End(null);
    }

    /// <summary>Ends the waiting, or kills the program.</summary>
    private void End(int? exitCode)
    {
        lock (_over)
            if (_exitCode.TrySetResult(exitCode))
                _ = _over.CancelAsync();
    }
}
