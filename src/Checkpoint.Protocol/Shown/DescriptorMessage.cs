using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Protocol;

/// <summary>Bytes on a Unix socket that bring an open file along (SCM_RIGHTS), which the runtime has no call for. Who receives them otherwise gets the bytes alone.</summary>
public static class DescriptorMessage
{
    private const int NoSignal = 0x4000;
    private const int CloseOnExec = 0x4000_0000;
    private const int SolSocket = 1;
    private const int ScmRights = 1;

    // struct msghdr, struct iovec and struct cmsghdr of 64-bit Linux, one behind the other.
    private const int VectorAt = 56;
    private const int ControlAt = VectorAt + 16;
    private const int ControlBytes = 24;
    private const int BytesAt = ControlAt + ControlBytes;

    public static bool IsSupported => OperatingSystem.IsLinux() && nint.Size == sizeof(long);

    /// <returns>False when nothing was sent.</returns>
    public static bool TrySend(Socket socket, ReadOnlySpan<byte> bytes, SafeFileHandle file)
    {
        var message = Begin(bytes.Length);
        var isHeld = false;
        try
        {
            file.DangerousAddRef(ref isHeld);
            Marshal.WriteInt64(message, ControlAt, ControlBytes - sizeof(int)); // The last four bytes fill it up.
            Marshal.WriteInt32(message, ControlAt + 8, SolSocket);
            Marshal.WriteInt32(message, ControlAt + 12, ScmRights);
            Marshal.WriteInt32(message, ControlAt + 16, (int)file.DangerousGetHandle());
            Marshal.Copy(bytes.ToArray(), 0, message + BytesAt, bytes.Length);
            return sendmsg(socket.SafeHandle, message, NoSignal) == bytes.Length;
        }
        finally
        {
            if (isHeld)
                file.DangerousRelease();
            Marshal.FreeHGlobal(message);
        }
    }

    /// <summary>Waits as the socket does.</summary>
    /// <param name="file">What came along, or null.</param>
    /// <returns>Bytes; 0 at the end of the connection.</returns>
    /// <exception cref="SocketException">The connection failed.</exception>
    public static int Receive(Socket socket, Span<byte> bytes, out SafeFileHandle? file)
    {
        var message = Begin(bytes.Length);
        try
        {
            nint received;
            do
                received = recvmsg(socket.SafeHandle, message, CloseOnExec);
            while (received < 0 && Marshal.GetLastPInvokeError() == Errno.Interrupted);
            if (received < 0)
                throw new SocketException(Marshal.GetLastPInvokeError());
            var hasFile = Marshal.ReadInt64(message, 40) >= ControlBytes - sizeof(int)
                && Marshal.ReadInt32(message, ControlAt + 8) == SolSocket && Marshal.ReadInt32(message, ControlAt + 12) == ScmRights;
            file = hasFile ? new SafeFileHandle(Marshal.ReadInt32(message, ControlAt + 16), ownsHandle: true) : null;
            var copy = new byte[received];
            Marshal.Copy(message + BytesAt, copy, 0, copy.Length);
            copy.CopyTo(bytes);
            return copy.Length;
        }
        finally
        {
            Marshal.FreeHGlobal(message);
        }
    }

    private static nint Begin(int length)
    {
        var message = Marshal.AllocHGlobal(BytesAt + length);
        Marshal.Copy(new byte[BytesAt], 0, message, BytesAt);
        Marshal.WriteIntPtr(message, 16, message + VectorAt);
        Marshal.WriteInt64(message, 24, 1);
        Marshal.WriteIntPtr(message, 32, message + ControlAt);
        Marshal.WriteInt64(message, 40, ControlBytes);
        Marshal.WriteIntPtr(message, VectorAt, message + BytesAt);
        Marshal.WriteInt64(message, VectorAt + 8, length);
        return message;
    }

    [DllImport("libc", SetLastError = true)]
    private static extern nint sendmsg(SafeSocketHandle socket, nint message, int flags);

    [DllImport("libc", SetLastError = true)]
    private static extern nint recvmsg(SafeSocketHandle socket, nint message, int flags);
}
