using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;

namespace Checkpoint.Cli.Active;

/// <summary>
/// The process that the user started. It starts one <see cref="Supervisor"/> for each term as leader, and passes signals on to it.
/// <code>
///   checkpoint run --- supervisor (has the session) --- program --- children, daemons
/// </code>
/// Both are child subreapers, and each kills the program's processes when the other one dies or is stopped.
/// </summary>
internal sealed class ActiveRun(RunPlan plan, Terminal terminal)
{
    private static readonly int[] PassedOn = [Posix.Hangup, Posix.Quit, Posix.User1, Posix.User2, Posix.Alarm, Posix.WindowChanged];

    /// <summary>
    /// The signals that a supervisor does not block: hardware faults and the runtime's own. It blocks all others, so that a signal to the
    /// process group cannot end it.
    /// </summary>
    private static readonly int[] Unblocked = [4, 5, 6, 7, 8, 11, 31, 32, 33, 34];

    private static readonly TimeSpan KillInterval = TimeSpan.FromMilliseconds(10);

    private readonly string[] _self = Path.GetFileName(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, "exec", typeof(ActiveRun).Assembly.Location]
        : [Environment.ProcessPath!];

    /// <summary>Children from before the exec, such as the reader of <c>exec &gt; &gt;(logger)</c>, are not the program's.</summary>
    private readonly List<int> _inherited = ProcessTree.ChildrenOf(Environment.ProcessId);

    private readonly Lock _gate = new();
    private Socket? _channel;

    /// <summary>Blocks until nothing of the program is left.</summary>
    /// <param name="cancel">SIGTERM or SIGINT: the program gets SIGTERM, and is not started again.</param>
    /// <returns>The exit code.</returns>
    public int Run(CancellationToken cancel)
    {
        var registrations = PassedOn.Select(number => PosixSignalRegistration.Create((PosixSignal)number, signal =>
        {
            signal.Cancel = true;
            Send([(byte)number]);
        })).ToList();
        try
        {
            Posix.BecomeSubreaper();
            while (true)
            {
                if (Supervise(cancel) is { } exitCode)
                    return exitCode;
                cancel.ThrowIfCancellationRequested();
                if (plan.TryFor is not null)
                    return Posix.SignalBase + Posix.Kill;
            }
        }
        finally
        {
            registrations.ForEach(registration => registration.Dispose());
        }
    }

    /// <returns>Null when the program has not run to its end.</returns>
    private int? Supervise(CancellationToken cancel)
    {
        using var beacon = RunningRecord.NewBeacon();
        var (own, other) = Posix.SocketPair();
        using var channel = new Socket(new SafeSocketHandle(own, ownsHandle: true));
        int supervisor;
        using (new SafeSocketHandle(other, ownsHandle: true))
            supervisor = Spawn(other, (int)beacon.Handle);
        Connect(channel);
        using var terminates = cancel.Register(() => Send([Posix.Terminate]));
        int? status;
        while (Posix.Reap(waits: true, out status) != supervisor)
            continue;
        lock (_gate)
            _channel = null;
        if (status is null)
            ProcessTree.Signal(ProcessTree.ChildrenOf(supervisor), Posix.Kill); // Before the supervisor, whose death gives up the leadership.
        KillDescendants();
        if (status >= 0)
            return channel.Available > 0 ? null : status;

        terminal.Log($"the supervisor was {(status is null ? "stopped" : $"ended by signal {-status}")}; nothing of the program is left");
        return Posix.SignalBase - status;
    }

    private int Spawn(params int[] descriptors)
    {
        foreach (var descriptor in descriptors)
            Posix.SetInherited(descriptor, true);
        string[] arguments = [.. _self, Supervisor.Argument, .. descriptors.Select(descriptor => descriptor.ToString(CultureInfo.InvariantCulture))];
        return Posix.Spawn(
            _self[0],
            arguments.Select(Encoding.UTF8.GetBytes),
            ["DOTNET_EnableDiagnostics=0"u8.ToArray(), .. ProgramStart.OwnVariables], // A killed runtime would leave its diagnostic files behind.
            Unblocked.Aggregate(ulong.MaxValue, (mask, signal) => mask & ~Posix.Bit(signal)),
            plan.Program.Ignored,
            "start checkpoint again");
    }

    private void Connect(Socket channel)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        plan.Write(writer);
        lock (_gate)
        {
            _channel = channel;
            Send(bytes.ToArray());
        }
    }

    private void Send(byte[] bytes)
    {
        lock (_gate)
            _channel?.Send(bytes, SocketFlags.None, out _); // It fails when the supervisor has ended, which Supervise sees.
    }

    private void KillDescendants()
    {
        while (ProcessTree.ChildrenOf(Environment.ProcessId).Except(_inherited).ToList() is [_, ..] children)
        {
            ProcessTree.Signal(children, Posix.Kill);
            if (Posix.Reap(waits: false, out _) == 0)
                Posix.AwaitChild(KillInterval);
        }
    }
}
