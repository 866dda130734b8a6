using System.Runtime.InteropServices;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Dispatch;

/// <summary>
/// What one thread blocks on until another wakes it; a wake that comes first is kept. A POSIX semaphore: one call of the kernel on each side. With the runtime's
/// own the woken thread blocks once more, at a lock that its waker still holds.
/// </summary>
internal sealed class WakeSignal
{
    /// <summary>A sem_t has 32 bytes at the most, and must not move. It holds nothing of the kernel's, so the collector may just take it.</summary>
    private readonly long[] _semaphore = GC.AllocateArray<long>(4, pinned: true);

    public WakeSignal() => Check(sem_init(_semaphore, 0, 0));

    public void Wake() => Check(sem_post(_semaphore));

    public void Wait()
    {
        int result;
        do
            result = sem_wait(_semaphore);
        while (result != 0 && Marshal.GetLastPInvokeError() == Errno.Interrupted);
        Check(result);
    }

    private static void Check(int result)
    {
        if (result != 0)
            throw new InvalidOperationException($"a semaphore has failed: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [DllImport("libc", SetLastError = true)]
    private static extern int sem_init([In, Out] long[] semaphore, int isShared, uint value);

    [DllImport("libc", SetLastError = true)]
    private static extern int sem_post([In, Out] long[] semaphore);

    [DllImport("libc", SetLastError = true)]
    private static extern int sem_wait([In, Out] long[] semaphore);
}
