using System.Collections.Immutable;
using System.Text;
using System.Threading.Channels;

namespace Checkpoint.Redis;

/// <summary>One subscriber's interest in a checkpoint.</summary>
/// <param name="Number">Its user's number for that database, if it wants keyspace notifications. Null if it wants the channels.</param>
internal sealed record Listener(Subscriber Subscriber, int? Number);

/// <summary>
/// Tracks one checkpoint, and passes its messages and changes on to this host's subscribers. Messages are part of the checkpoint's
/// updates, so all hosts have them in one order, and a failover loses none. If the tracking has a gap, the subscribers are closed, so
/// that they subscribe again and drop what they have cached. Thread-safe.
/// </summary>
internal sealed class Feed(IRedisHost host)
{
    private const int UpdateOverheadBytes = 128;

    private readonly Channel<SessionProtocol.Changed> _updates = Channel.CreateUnbounded<SessionProtocol.Changed>();
    private ImmutableHashSet<Listener> _listeners = [];
    private volatile DatabaseHandle? _handle;
    private volatile string? _whyEnded;
    private long _backlogBytes;
    private Task _check = Task.CompletedTask;

    /// <summary>The tracking has begun, or has failed.</summary>
    public Task Started { get; private set; } = Task.CompletedTask;

    /// <summary>It has started without a checkpoint to track.</summary>
    public bool IsAwaitingCheckpoint => Started.IsCompletedSuccessfully && _handle is null;

    public bool HasEnded => _whyEnded is not null || _handle is { IsStale: true };

    public IReadOnlyCollection<Listener> Listeners => _listeners;

    /// <param name="open">It returns null if there is no checkpoint, and throws <see cref="ReplyException"/>.</param>
    public void Start(Func<Task<DatabaseHandle?>> open) => Started = StartAsync(open);

    /// <summary>Makes <see cref="HasEnded"/> true soon after the checkpoint was unlinked, of which tracking tells nothing.</summary>
    public void Check()
    {
        if (_check.IsCompleted && _handle is { } handle)
            _check = handle.CheckAsync();
    }

    public void Add(Listener listener)
    {
        ImmutableInterlocked.Update(ref _listeners, all => all.Add(listener));
        if (_whyEnded is { } why)
            End(why);
    }

    public void Remove(Subscriber subscriber) =>
        ImmutableInterlocked.Update(ref _listeners, all => all.Except(all.Where(listener => listener.Subscriber == subscriber)));

    /// <summary>Closes its subscribers and its checkpoint.</summary>
    public void End(string why)
    {
        _whyEnded ??= why;
        _updates.Writer.TryComplete();
        _handle?.Dispose();
        foreach (var listener in _listeners)
            listener.Subscriber.Drop($"it may have missed messages, because {_whyEnded}");
    }

    private static long BytesOf(SessionProtocol.Changed update) =>
        update.Messages.Sum(message => message.Bytes) + update.Changes.Sum(change => (long)UpdateOverheadBytes + change.Id.Length);

    private async Task StartAsync(Func<Task<DatabaseHandle?>> open)
    {
        if (await open() is not { } handle)
            return;
        try
        {
            await handle.TrackAsync(OnTracked);
        }
        catch
        {
            handle.Dispose();
            throw;
        }

        _handle = handle;
        if (_whyEnded is not null)
            handle.Dispose();
        _ = DeliverAllAsync();
    }

    /// <summary>It runs on a thread of the host, so it leaves everything else to the feed's own task.</summary>
    private void OnTracked(SessionProtocol.IMessage message)
    {
        if (message is not SessionProtocol.Changed update)
        {
            Stop("this host has lost track of their database");
            return;
        }

        var backlog = Interlocked.Add(ref _backlogBytes, BytesOf(update));
        if (backlog > 2 * host.InFlightMaxBytes)
            Stop("they came faster than this host could pass them on");
        _updates.Writer.TryWrite(update);
    }

    private void Stop(string why)
    {
        _whyEnded ??= why;
        _updates.Writer.TryComplete();
    }

    private async Task DeliverAllAsync()
    {
        while (await _updates.Reader.WaitToReadAsync())
        {
            for (var count = _updates.Reader.Count; count > 0 && _updates.Reader.TryRead(out var update); count--)
            {
                await DeliverAsync(update);
                Interlocked.Add(ref _backlogBytes, -BytesOf(update));
            }

            foreach (var listener in _listeners)
                listener.Subscriber.Flush();
        }

        End(_whyEnded!);
    }

    private async Task DeliverAsync(SessionProtocol.Changed update)
    {
        var listeners = _listeners;
        foreach (var (subscriber, number) in listeners.Where(listener => listener.Number is not null))
            foreach (var change in update.Changes.DistinctBy(change => change.Id))
                foreach (var (channel, payload) in KeyEvents.MessagesOf(change, number!.Value))
                    await subscriber.DeliverAsync(channel, payload);

        foreach (var message in update.Messages)
        {
            var channel = Encoding.Latin1.GetString(message.Channel.Span);
            foreach (var listener in listeners.Where(listener => listener.Number is null))
                await listener.Subscriber.DeliverAsync(channel, message.Payload);
        }
    }
}
