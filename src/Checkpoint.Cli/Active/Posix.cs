using System.Runtime.InteropServices;

namespace Checkpoint.Cli.Active;

/// <summary>The process calls that <see cref="System.Diagnostics.Process"/> does not offer.</summary>
internal static class Posix
{
    public const int Hangup = 1, Quit = 3, Kill = 9, User1 = 10, User2 = 12, Pipe = 13, Alarm = 14, Terminate = 15, Child = 17, Continue = 18, WindowChanged = 28;

    /// <summary>A shell's exit code for a process that a signal ended is this plus the signal.</summary>
    public const int SignalBase = 128;

    private const int NoHang = 1, Untraced = 2;
    private const int SetName = 15, SetChildSubreaper = 36;
    private const int OpenFiles = 7;
    private const int SignalSetWords = 16;

    /// <summary>CLOCK_BOOTTIME, which counts a suspend.</summary>
    public static TimeSpan Uptime => BootClock.Instance.GetElapsedTime(0);

    /// <summary>The soft limit.</summary>
    public static ulong OpenFilesLimit
    {
        get => OpenFilesLimits.Soft;
        set => Check(setrlimit(OpenFiles, OpenFilesLimits with { Soft = (nuint)Math.Min(value, OpenFilesLimits.Hard) }), "setrlimit");
    }

    private static Limits OpenFilesLimits => getrlimit(OpenFiles, out var limits) == 0 ? limits : throw Fault("getrlimit");

    /// <summary>A signal's bit in a mask.</summary>
    public static ulong Bit(int signal) => 1UL << (signal - 1);

    /// <summary>Starts a child with all descriptors that are not close-on-exec, in this process group.</summary>
    /// <param name="file">Looked up in the PATH.</param>
    /// <param name="blocked">The child's signal mask.</param>
    /// <param name="ignored">Signals that stay ignored; all others get their default action.</param>
    /// <exception cref="CliFailure">It cannot be started.</exception>
    public static int Spawn(string file, IEnumerable<byte[]> arguments, IEnumerable<byte[]> environment, ulong blocked, ulong ignored, string cure)
    {
        const short SetsDefaultsAndMask = 0x04 | 0x08;
        var attributes = new long[64]; // Larger than posix_spawnattr_t, which holds no pointers.
        nint[] argv = [.. arguments.Select(Allocate), 0], envp = [.. environment.Select(Allocate), 0];
        try
        {
            _ = posix_spawnattr_init(attributes);
            _ = posix_spawnattr_setflags(attributes, SetsDefaultsAndMask);
            _ = posix_spawnattr_setsigmask(attributes, SignalSet(blocked));
            _ = posix_spawnattr_setsigdefault(attributes, SignalSet(~ignored));
            var error = posix_spawnp(out var process, file, 0, attributes, argv, envp);
            return error == 0 ? process : throw new CliFailure(ExitCode.LocalFile, $"{file} cannot be run: {Marshal.GetPInvokeErrorMessage(error)}", cure);
        }
        finally
        {
            foreach (var text in argv.Concat(envp))
                Marshal.FreeHGlobal(text);
        }
    }

    /// <summary>
    /// From now on an orphaned descendant becomes a child of this process, and only <see cref="Reap"/> collects children.
    /// </summary>
    public static void BecomeSubreaper()
    {
        Check(prctl(SetChildSubreaper, 1, 0, 0, 0), "prctl");
        _ = signal(Child, 0); // The runtime collects children itself as process 1, and the kernel does while the signal is ignored.
    }

    /// <param name="waits">For a child that ends or is stopped.</param>
    /// <param name="status">Null for a child that was stopped; else its exit code, or the negated signal that ended it.</param>
    /// <returns>The child; 0 when none has ended; -1 when there is no child.</returns>
    public static int Reap(bool waits, out int? status)
    {
        int child, raw;
        do
            child = waitpid(-1, out raw, waits ? Untraced : NoHang);
        while (child < 0 && Marshal.GetLastPInvokeError() == Errno.Interrupted);
        status = (raw & 0x7f) switch { 0x7f => null, 0 => (raw >> 8) & 0xff, var signal => -signal };
        return child;
    }

    /// <summary>Returns early for SIGCHLD, reliably where all threads block it.</summary>
    public static void AwaitChild(TimeSpan atMost) =>
        _ = sigtimedwait(SignalSet(Bit(Child)), 0, new Time((nint)atMost.TotalSeconds, atMost.Milliseconds * 1_000_000));

    /// <returns>False when the process exists and may not be signalled.</returns>
    public static bool TrySignal(int process, int signal) =>
        Libc.kill(process, signal) == 0 || Marshal.GetLastPInvokeError() == Errno.NoSuchProcess;

    /// <summary>
    /// The runtime ignores SIGPIPE, and children would inherit that. A handler that does nothing has the same effect here, and exec resets
    /// it.
    /// </summary>
    public static void KeepBrokenPipeFromChildren() => _ = signal(Pipe, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));

    public static void LeaveSession() => Check(setsid(), "setsid");

    /// <summary>On the main thread it names the process for ps and killall.</summary>
    public static void NameThread(string name) => Check(prctl(SetName, name, 0, 0, 0), "prctl");

    public static (int One, int Other) SocketPair()
    {
        const int Unix = 1, StreamCloseOnExec = 1 | Libc.CloseOnExec;
        var pair = new int[2];
        Check(socketpair(Unix, StreamCloseOnExec, 0, pair), "socketpair");
        return (pair[0], pair[1]);
    }

    /// <summary>Makes a listening socket refuse connections, in every process that has it.</summary>
    public static void StopListening(int descriptor) => Check(shutdown(descriptor, 0), "shutdown");

    public static void SetInherited(int descriptor, bool isInherited)
    {
        using var handle = Descriptor.Borrow(descriptor);
        Check(Libc.fcntl(handle, Libc.SetDescriptorFlags, isInherited ? 0 : Libc.DescriptorCloseOnExec), "fcntl");
    }

    private static ulong[] SignalSet(ulong mask) => [mask, .. new ulong[SignalSetWords - 1]];

    private static nint Allocate(byte[] text)
    {
        var copy = Marshal.AllocHGlobal(text.Length + 1);
        Marshal.Copy((byte[])[.. text, 0], 0, copy, text.Length + 1);
        return copy;
    }

    private static void Check(int result, string call)
    {
        if (result < 0)
            throw Fault(call);
    }

    private static CliFailure Fault(string call) => new(ExitCode.LocalFile, $"the system refuses {call}: {Marshal.GetLastPInvokeErrorMessage()}");

    [DllImport("libc")]
    private static extern int posix_spawnattr_init([In, Out] long[] attributes);

    [DllImport("libc")]
    private static extern int posix_spawnattr_setflags([In, Out] long[] attributes, short flags);

    [DllImport("libc")]
    private static extern int posix_spawnattr_setsigmask([In, Out] long[] attributes, ulong[] signals);

    [DllImport("libc")]
    private static extern int posix_spawnattr_setsigdefault([In, Out] long[] attributes, ulong[] signals);

    [DllImport("libc")]
    private static extern int posix_spawnp(out int process, string file, nint actions, long[] attributes, nint[] arguments, nint[] environment);

    [DllImport("libc", SetLastError = true)]
    private static extern int waitpid(int process, out int status, int options);

    [DllImport("libc")]
    private static extern int sigtimedwait(ulong[] signals, nint information, in Time timeout);

    [DllImport("libc")]
    private static extern nint signal(int signal, nint handler);

    [DllImport("libc", SetLastError = true)]
    private static extern int setsid();

    [DllImport("libc", SetLastError = true)]
    private static extern int prctl(int option, nuint second, nuint third, nuint fourth, nuint fifth);

    [DllImport("libc", SetLastError = true)]
    private static extern int prctl(int option, string second, nuint third, nuint fourth, nuint fifth);

    [DllImport("libc", SetLastError = true)]
    private static extern int socketpair(int domain, int type, int protocol, [Out] int[] pair);

    [DllImport("libc", SetLastError = true)]
    private static extern int shutdown(int descriptor, int how);

    [DllImport("libc", SetLastError = true)]
    private static extern int getrlimit(int resource, out Limits limits);

    [DllImport("libc", SetLastError = true)]
    private static extern int setrlimit(int resource, in Limits limits);

    private readonly record struct Time(nint Seconds, nint Nanoseconds);

    private readonly record struct Limits(nuint Soft, nuint Hard);
}
