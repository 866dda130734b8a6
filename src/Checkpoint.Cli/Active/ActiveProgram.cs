using System.Globalization;

namespace Checkpoint.Cli.Active;

/// <summary>One run of the program, in the supervisor. It is over when the last of its descendants is gone.</summary>
internal sealed class ActiveProgram(RunPlan plan, Terminal terminal)
{
    public const string FencingVariable = "CHECKPOINT_FENCING";

    /// <summary>The kernel notifies only the parent that a process is stopped, so the supervisor has to poll.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly HashSet<int> _unkillable = [];
    private int? _process;
    private bool _isReaped;

    /// <returns>False when the program has not been started.</returns>
    public bool Signal(int signal)
    {
        lock (_gate)
        {
            if (_process is { } process && !_isReaped && !Posix.TrySignal(process, signal))
                terminal.Log($"the program has changed its user, and cannot be sent signal {signal}");
            return _process is not null;
        }
    }

    /// <summary>Blocks its thread, because the kernel kills the program when that thread ends.</summary>
    /// <param name="lease">How long <c>checkpoint run</c> may be stopped.</param>
    /// <param name="lost">Kills everything at once.</param>
    /// <returns>The program's exit code or the negated signal that ended it; null when it was killed here.</returns>
    /// <exception cref="CliFailure">It cannot be started.</exception>
    public int? Run(long fencing, TimeSpan lease, CancellationToken lost)
    {
        lost.ThrowIfCancellationRequested();
        lock (_gate)
            _process = plan.Program.Spawn(FencingVariable, fencing.ToString(CultureInfo.InvariantCulture));

        // The program keeps the caller's process group and terminal. A SIGKILL or SIGSTOP to that group must not reach its supervisor.
        Posix.LeaveSession();
        using var kills = lost.Register(() => SignalAll(Posix.Kill));
        int? result = null;
        TimeSpan? endedAt = null;
        var (runSeenAt, isKilling) = (Posix.Uptime, false);
        while (true)
        {
            var hasChildren = Reap(out var status);
            var now = Posix.Uptime;
            runSeenAt = ProcessTree.IsStopped(plan.Run) ? runSeenAt : now;
            isKilling |= lost.IsCancellationRequested || now - runSeenAt > lease || now - endedAt > plan.Grace;
            if (status is not null && !isKilling)
                (result, endedAt) = (status, now);
            if (!hasChildren)
                return result;
            if (isKilling)
                Kill();
            else if (status is not null)
                TerminateLeftovers();
            Posix.AwaitChild(PollInterval);
        }
    }

    private static List<int> SignalAll(int signal) => ProcessTree.Signal(ProcessTree.ChildrenOf(Environment.ProcessId), signal);

    /// <param name="program">Its status, if it is among those that have ended.</param>
    /// <returns>Whether a child is left.</returns>
    private bool Reap(out int? program)
    {
        program = null;
        lock (_gate)
        {
            int child;
            while ((child = Posix.Reap(waits: false, out var status)) > 0)
                if (child == _process && !_isReaped)
                    (program, _isReaped) = (status, true);
            return child == 0;
        }
    }

    private void TerminateLeftovers()
    {
        SignalAll(Posix.Terminate);
        SignalAll(Posix.Continue);
        terminal.Log($"the program has left processes behind: they get SIGTERM, and SIGKILL after {plan.Grace.TotalSeconds:0.###} s");
    }

    private void Kill()
    {
        foreach (var process in SignalAll(Posix.Kill).Where(_unkillable.Add))
            terminal.Log($"process {process} has changed its user and cannot be killed; waiting for it to end");
    }
}
