using System.ComponentModel;
using System.IO.MemoryMappedFiles;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Host.Gateway;

/// <summary>
/// The memory in which this host shows sections to its local clients: a sealed memory file that only this process can write to. A thread holds the
/// robust mutex in it for as long as the host lives, so the kernel marks the memory when the host dies, of whatever cause, and does so before
/// it closes the connections by which other hosts learn of the death.
/// </summary>
public sealed class ShownMemory : IDisposable
{
    private readonly SafeFileHandle _file;
    private readonly SafeBuffer _memory;
    private readonly TimeProvider _clock;
    private readonly ManualResetEventSlim _end = new();

    private ShownMemory(SafeFileHandle file, SafeBuffer memory, int slots, TimeProvider clock)
    {
        (_file, _memory, _clock) = (file, memory, clock);
        Sections = new ShownSections(memory, slots);
    }

    /// <summary>Written to by the machine, as long as anybody has it: the memory outlives <see cref="Dispose"/>.</summary>
    public ShownSections Sections { get; }

    /// <param name="slots">Sections at a time, rounded up to a multiple of <see cref="ShownLayout.Ways"/>.</param>
    /// <param name="clock">The machine's: nanoseconds of CLOCK_BOOTTIME.</param>
    /// <exception cref="Win32Exception">The kernel has no such memory (before Linux 5.1), or none left.</exception>
    public static ShownMemory Create(int slots, TimeProvider clock)
    {
        slots = (slots + ShownLayout.Ways - 1) / ShownLayout.Ways * ShownLayout.Ways;
        var file = Checked(Libc.memfd_create("checkpoint-shown", Libc.MemoryCloseOnExec | Libc.MemoryAllowSealing));
        try
        {
            using var mapped = MemoryMappedFile.CreateFromFile(
                file, null, ShownLayout.BytesFor(slots), MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: true);
            var memory = mapped.CreateViewAccessor().SafeMemoryMappedViewHandle;
            Check(Libc.fcntl(file, Libc.AddSeals, Libc.SealSeals | Libc.SealShrinking | Libc.SealGrowing | Libc.SealFutureWriting));
            var shown = new ShownMemory(file, memory, slots, clock);
            shown.HoldMutex();
            return shown;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>The memory goes along with the bytes where that is possible; the bytes go in any case.</summary>
    /// <exception cref="SocketException">The connection failed.</exception>
    internal void SendWith(Socket socket, byte[] bytes)
    {
        _memory.Write(ShownLayout.BootGivenAt, _clock.GetTimestamp());
        if (!DescriptorMessage.TrySend(socket, bytes, _file))
            socket.Send(bytes);
    }

    /// <summary>Nobody reads from it any more.</summary>
    public void Dispose()
    {
        _end.Set();
        _file.Dispose();
    }

    private void HoldMutex()
    {
        var held = new TaskCompletionSource();
        new Thread(() => HoldMutex(held), 128 * 1024) { IsBackground = true, Name = "shown memory" }.Start();
        held.Task.GetAwaiter().GetResult();
    }

    private void HoldMutex(TaskCompletionSource held)
    {
        var attributes = Marshal.AllocHGlobal(64);
        var isMapped = false;
        try
        {
            _memory.DangerousAddRef(ref isMapped);
            var mutex = _memory.DangerousGetHandle() + ShownLayout.MutexAt;
            CheckPosix(Libc.pthread_mutexattr_init(attributes));
            CheckPosix(Libc.pthread_mutexattr_setpshared(attributes, Libc.ProcessShared));
            CheckPosix(Libc.pthread_mutexattr_setrobust(attributes, Libc.Robust));
            CheckPosix(Libc.pthread_mutex_init(mutex, attributes));
            CheckPosix(Libc.pthread_mutex_lock(mutex));
            _memory.Write(ShownLayout.AliveAt, _memory.Read<ulong>(ShownLayout.MutexAt));
            held.SetResult();
            _end.Wait();
            _memory.Write(ShownLayout.AliveAt, ulong.MaxValue);
            CheckPosix(Libc.pthread_mutex_unlock(mutex));
        }
        catch (Exception e) when (!held.Task.IsCompleted)
        {
            held.SetException(e);
        }
        finally
        {
            Marshal.FreeHGlobal(attributes);
            if (isMapped)
                _memory.DangerousRelease();
        }
    }

    private static SafeFileHandle Checked(int descriptor)
    {
        Check(descriptor);
        return new SafeFileHandle(descriptor, ownsHandle: true);
    }

    private static void Check(int result)
    {
        if (result < 0)
            throw new Win32Exception();
    }

    private static void CheckPosix(int error)
    {
        if (error != 0)
            throw new Win32Exception(error);
    }
}
