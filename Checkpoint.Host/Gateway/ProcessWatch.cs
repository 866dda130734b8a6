using System.Runtime.InteropServices;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Host.Gateway;

/// <summary>
/// Tells when a process has ended, by the kernel's word (pidfd, Linux 5.3): a client's connection may outlive it, because a forked child
/// keeps the descriptor open. A stopped process has not ended.
/// </summary>
public static class ProcessWatch
{
    /// <summary>pidfd_open has this number on every architecture; musl has no function for it. Close-on-exec by itself.</summary>
    private const int PidfdOpen = 434;

    /// <summary>
    /// Calls <paramref name="ended"/> once, on another thread, when the process has ended, unless the result is disposed of before. It must not wait.
    /// </summary>
    /// <returns>Null where the kernel cannot tell: it knows no pidfd, the process is in another namespace, no descriptor is left.</returns>
    public static IDisposable? Watch(EventLoop events, int pid, Action ended)
    {
        var process = new SafeFileHandle(Libc.syscall(PidfdOpen, pid, 0, 0, 0), ownsHandle: true);
        if (process.IsInvalid)
        {
            if (Marshal.GetLastPInvokeError() == Errno.NoSuchProcess)
                ThreadPool.QueueUserWorkItem(_ => ended());
            return null;
        }

        var watched = new Watched(process, ended);
        if (watched.Begin(events))
            return watched;
        process.Dispose();
        return null;
    }

    private sealed class Watched(SafeFileHandle process, Action ended) : IDisposable
    {
        private readonly Lock _gate = new();
        private IDisposable? _event;
        private bool _isOver;

        public bool Begin(EventLoop events)
        {
            lock (_gate)
                return (_event = events.Add(process, _ => End())) is not null;
        }

        public void Dispose() => TryDispose();

        private void End()
        {
            if (TryDispose())
                ended();
        }

        private bool TryDispose()
        {
            lock (_gate)
            {
                if (_isOver)
                    return false;
                _isOver = true;
                _event?.Dispose();
                process.Dispose();
                return true;
            }
        }
    }
}
