using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Actors.Dispatch;

/// <summary>
/// Sockets that an <see cref="EventLoop"/> watches as one descriptor. However many of them are busy, the loop hears of only a few in
/// each round, so its other descriptors do not queue behind them. Thread-safe.
/// </summary>
public sealed class SocketGroup : IDisposable
{
    private const int EventsMax = 64;

    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, Action<bool>> _members = [];
    private readonly SafeFileHandle _events = Epoll.Create();
    private readonly byte[] _happened = new byte[EventsMax * Epoll.EventBytes];
    private readonly IDisposable _watch;
    private ulong _lastId;

    /// <exception cref="IOException">No descriptor is left.</exception>
    public SocketGroup(EventLoop loop)
    {
        var watch = _events.IsInvalid ? null : loop.Add(_events, _ => OnReadable());
        if (watch is null)
            _events.Dispose();
        _watch = watch ?? throw new IOException("no descriptor is left to watch sockets");
    }

    /// <param name="changed">
    /// Called on the loop's thread, once for each new input or room for output, and told whether the input has ended. It never waits, and
    /// throws nothing.
    /// </param>
    /// <returns>To be disposed of before the socket is. Null if the kernel takes no more.</returns>
    public IDisposable? Add(SafeHandle socket, Action<bool> changed)
    {
        lock (_gate)
        {
            var id = ++_lastId;
            var isAdded = !_events.IsClosed && Epoll.TryAdd(_events, socket, id, onlyChanges: true);
            if (!isAdded)
                return null;
            _members[id] = changed;
            return new Member(this, id, socket);
        }
    }

    public void Dispose()
    {
        _watch.Dispose();
        lock (_gate)
            _events.Dispose();
    }

    private void OnReadable()
    {
        lock (_gate)
        {
            var count = _events.IsClosed ? 0 : Epoll.Wait(_events, _happened, EventsMax, blocks: false);
            for (var index = 0; index < count; index++)
                _members[Epoll.IdOf(_happened, index)](Epoll.HasEnded(_happened, index));
        }
    }

    private void Remove(ulong id, SafeHandle socket)
    {
        lock (_gate)
        {
            var wasMember = _members.Remove(id);
            if (wasMember && !_events.IsClosed)
                Epoll.Remove(_events, socket);
        }
    }

    private sealed class Member(SocketGroup group, ulong id, SafeHandle socket) : IDisposable
    {
        public void Dispose() => group.Remove(id, socket);
    }
}
