using System.Runtime.InteropServices;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// Every signal that a process can handle, from the first line of Main to its end. What is not an order to a
/// host must not end it or stop it, so the rest is ignored.
/// </summary>
public static class HostSignals
{
    /// <summary>
    /// By Linux's numbers (x86, ARM): USR1, USR2, ALRM, STKFLT, TSTP, TTIN, TTOU, XCPU, XFSZ (a write then fails instead), VTALRM, PROF, IO, PWR. The runtime ignores PIPE
    /// itself, and CHLD, CONT, URG and WINCH do nothing to a process that does not ask for them.
    /// </summary>
    private static readonly int[] Ignored = [10, 12, 14, 16, 20, 21, 22, 24, 25, 26, 27, 29, 30];

    /// <summary>Real-time signals; the C library and the runtime have those below.</summary>
    private const int RealTimeFirst = 35;

    private const int RealTimeLast = 64;

    /// <summary>Never disposed of: a signal that comes while the process ends would have the system's own effect.</summary>
    private static readonly List<PosixSignalRegistration> Registered = [];

    /// <summary>Orders come on threads of the pool.</summary>
    public static void Install(HostOrders orders)
    {
        foreach (var signal in new[] { PosixSignal.SIGTERM, PosixSignal.SIGINT, PosixSignal.SIGQUIT })
            Register(signal, () => orders.Leave($"{signal} received"));
        Register(PosixSignal.SIGHUP, orders.Reload);
        foreach (var signal in Ignored.Concat(Enumerable.Range(RealTimeFirst, RealTimeLast - RealTimeFirst + 1)))
            Register((PosixSignal)signal, () => { });
    }

    /// <summary>The kernel closes a pipe when its writer dies, even of SIGKILL.</summary>
    public static void LeaveAtEndOfInput(HostOrders orders) => new Thread(() =>
    {
        Console.OpenStandardInput().CopyTo(Stream.Null);
        orders.Leave("standard input has ended");
    }) { IsBackground = true, Name = "standard input" }.Start();

    private static void Register(PosixSignal signal, Action order) => Registered.Add(PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        order();
    }));
}
