using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Protocol;

/// <summary>The calls on a descriptor such as standard output that .NET does not make, or whose outcome it hides.</summary>
internal static class Descriptor
{
    private const nuint GetWindowSize = 0x5413; // TIOCGWINSZ
    private const short Writable = 0x4; // POLLOUT
    private const short Broken = 0x8 | 0x10; // POLLERR | POLLHUP

    /// <summary>A handle whose disposal leaves the descriptor open.</summary>
    public static SafeFileHandle Borrow(int number) => new(number, ownsHandle: false);

    /// <summary>Whether it was open when the process began. All that the runtime has opened since is close-on-exec.</summary>
    public static bool IsInherited(int number)
    {
        using var handle = Borrow(number);
        var flags = Libc.fcntl(handle, Libc.GetDescriptorFlags, 0);
        return flags >= 0 && (flags & Libc.DescriptorCloseOnExec) == 0;
    }

    /// <summary>Zeros if it is no terminal. <see cref="Console"/> would change the terminal's mode to find out.</summary>
    public static (int Columns, int Rows) WindowSize(int number) =>
        ioctl(number, GetWindowSize, out var size) == 0 ? (size.Columns, size.Rows) : (0, 0);

    /// <summary>Sleeps until nobody reads the other end.</summary>
    /// <returns>False if the kernel cannot tell.</returns>
    public static bool WaitUntilBroken(int number) => (WaitFor(number, 0) & Broken) != 0;

    /// <summary>Writes at the descriptor's own offset. It waits for room even if the descriptor is non-blocking.</summary>
    /// <returns>How many of the bytes it has written.</returns>
    /// <exception cref="IOException">The message is the system's reason, and the HResult its <see cref="Errno"/>.</exception>
    public static int WriteSome(int number, ReadOnlySpan<byte> bytes)
    {
        using var handle = Borrow(number);
        while (true)
        {
            var written = Libc.write(handle, in MemoryMarshal.GetReference(bytes), bytes.Length);
            if (written >= 0)
                return (int)written;
            var error = Marshal.GetLastPInvokeError();
            if (error == Errno.WouldBlock)
                WaitFor(number, Writable);
            else if (error != Errno.Interrupted)
                throw new IOException(Marshal.GetPInvokeErrorMessage(error), error);
        }
    }

    /// <returns>The events that have happened, or none if the call fails.</returns>
    private static short WaitFor(int number, short events)
    {
        var watched = new Poll(number, events, Happened: 0);
        int ready;
        do
            ready = poll(ref watched, 1, Timeout.Infinite);
        while (ready < 0 && Marshal.GetLastPInvokeError() == Errno.Interrupted);
        return watched.Happened;
    }

    [DllImport("libc", SetLastError = true)]
    private static extern int poll(ref Poll watched, nuint count, int milliseconds);

    [DllImport("libc")]
    private static extern int ioctl(int number, nuint request, out Window size);

    /// <summary>struct pollfd.</summary>
    private readonly record struct Poll(int Number, short Wanted, short Happened);

    /// <summary>struct winsize.</summary>
    private readonly record struct Window(ushort Rows, ushort Columns, uint Pixels);
}
