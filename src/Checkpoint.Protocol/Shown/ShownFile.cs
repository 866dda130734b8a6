using System.IO.MemoryMappedFiles;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Protocol;

/// <summary>A client's side of the memory in which the host of this machine shows sections: the file that came with the first bytes of the connection.</summary>
public static class ShownFile
{
    /// <summary>Reads as <see cref="Stream.ReadExactly(Span{byte})"/> does.</summary>
    /// <param name="socket">A Unix socket at which nothing was received yet.</param>
    /// <returns>What the host shows; null: nothing, or not to this process.</returns>
    /// <exception cref="EndOfStreamException">The connection ended before.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">It failed.</exception>
    public static ShownReader? ReceiveWith(System.Net.Sockets.Socket socket, Span<byte> bytes)
    {
        SafeFileHandle? file = null;
        for (var filled = 0; filled < bytes.Length;)
        {
            var received = DescriptorMessage.Receive(socket, bytes[filled..], out var brought);
            if (received == 0)
                throw new EndOfStreamException("the connection ended in the handshake");
            filled += received;
            file ??= brought;
        }

        return file is null ? null : TryOpen(file);
    }

    private static ShownReader? TryOpen(SafeFileHandle file)
    {
        using (file)
        {
            try
            {
                using var mapped = MemoryMappedFile.CreateFromFile(file, null, 0, MemoryMappedFileAccess.Read, HandleInheritability.None, leaveOpen: true);
                var memory = mapped.CreateViewAccessor(0, 0, MemoryMappedFileAccess.Read).SafeMemoryMappedViewHandle;
                return ShownReader.TryOpen(memory, BootClock.Instance);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
            {
                return null; // No room for it in this process: then it asks.
            }
        }
    }
}
