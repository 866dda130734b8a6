using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Checkpoint.Transport.Links;

/// <summary>A send that takes what the kernel has room for and never waits, although the socket's reader does: one call, where the runtime needs two.</summary>
internal static class PromptSend
{
    private const int DontWait = 0x40;
    private const int NoSignal = 0x4000;

    /// <returns>Bytes that were sent. All when the connection has ended: its reader learns of that and says so.</returns>
    public static int Send(Socket socket, ReadOnlySpan<byte> bytes)
    {
        if (!OperatingSystem.IsLinux())
            return 0; // The flags are Linux's. As with a full buffer, the caller sends the rest on a thread that may wait.
        var sent = send(socket.SafeHandle, in MemoryMarshal.GetReference(bytes), bytes.Length, DontWait | NoSignal);
        if (sent >= 0)
            return (int)sent;
        const int again = 11;
        const int interrupted = 4;
        return Marshal.GetLastPInvokeError() is again or interrupted ? 0 : bytes.Length;
    }

    [DllImport("libc", SetLastError = true)]
    private static extern nint send(SafeSocketHandle socket, in byte bytes, nint length, int flags);
}
