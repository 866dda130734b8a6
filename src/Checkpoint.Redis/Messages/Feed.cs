using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Threading.Channels;

namespace Checkpoint.Redis;

/// <summary>
/// Tracks one checkpoint, and passes its messages and changes on to this host's subscribers. Messages are part of the checkpoint's
/// updates, so all hosts have them in one order, and a failover loses none. If the tracking has a gap, the subscribers are closed, so
/// that they subscribe again and drop what they have cached. Thread-safe.
/// </summary>
internal sealed class Feed(IRedisHost host, UnreadMessages unread, Subscriptions channels, SubscriberCounts counts)
{
    private const int UpdateOverheadBytes = 128;

    private readonly Channel<Tracked> _updates = Channel.CreateUnbounded<Tracked>();
    private readonly ConcurrentDictionary<Subscriber, bool> _subscribers = new();

    /// <summary>By the number that the subscribers' user has for this database.</summary>
    private readonly ConcurrentDictionary<int, Subscriptions> _keyEvents = new();

    /// <summary>Those that have got a message since the last flush.</summary>
    private readonly HashSet<Subscriber> _unflushed = [];

    private volatile DatabaseHandle? _handle;
    private volatile string? _whyEnded;
    private long _backlogBytes;
    private Task _check = Task.CompletedTask;

    /// <summary>The tracking has begun, or has failed.</summary>
    public Task Started { get; private set; } = Task.CompletedTask;

    /// <summary>It has started without a checkpoint to track.</summary>
    public bool IsAwaitingCheckpoint => Started.IsCompletedSuccessfully && _handle is null;

    public bool HasEnded => _whyEnded is not null || _handle is { IsStale: true };

    public bool IsUsed => !_subscribers.IsEmpty;

    /// <summary>Those to the messages that clients publish.</summary>
    public Subscriptions Channels => channels;

    /// <summary>Those to keyspace notifications, of users who have this number for the database.</summary>
    public Subscriptions KeyEventsOf(int number) => _keyEvents.GetOrAdd(number, static _ => new());

    /// <param name="open">It returns null if there is no checkpoint, and throws <see cref="ReplyException"/>.</param>
    public void Start(Func<Task<DatabaseHandle?>> open) => Started = StartAsync(open);

    /// <summary>Makes <see cref="HasEnded"/> true soon after the checkpoint was unlinked, of which tracking tells nothing.</summary>
    public void Check()
    {
        if (_check.IsCompleted && _handle is { } handle)
            _check = handle.CheckAsync();
    }

    public void Add(Subscriber subscriber)
    {
        _subscribers[subscriber] = true;
        if (_whyEnded is { } why)
            End(why);
    }

    public void Remove(Subscriber subscriber) => _subscribers.TryRemove(subscriber, out _);

    /// <summary>Closes its subscribers and its checkpoint.</summary>
    public void End(string why)
    {
        _whyEnded ??= why;
        _updates.Writer.TryComplete();
        _handle?.Dispose();
        foreach (var (subscriber, _) in _subscribers)
            subscriber.Drop($"it may have missed messages, because {_whyEnded}");
    }

    private static long BytesOf(SessionProtocol.Changed update) =>
        update.Messages.Sum(message => message.Bytes) + update.Changes.Sum(change => (long)UpdateOverheadBytes + change.Id.Length)
        + (update.Announcing is { } announcing ? UpdateOverheadBytes + ContentOpCodec.SizeHint(announcing) : 0);

    private async Task StartAsync(Func<Task<DatabaseHandle?>> open)
    {
        if (await open() is not { } handle)
            return;
        try
        {
            await handle.TrackAsync(OnTracked, isForWaiters: false);
        }
        catch
        {
            handle.Dispose();
            throw;
        }

        _handle = handle;
        if (_whyEnded is not null)
            handle.Dispose();
        _ = RunAsync();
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
        _updates.Writer.TryWrite(new(update, counts.EventSettings));
    }

    private void Stop(string why)
    {
        _whyEnded ??= why;
        _updates.Writer.TryComplete();
    }

    private async Task RunAsync()
    {
        try
        {
            await DeliverAllAsync();
        }
        catch (Exception bug) // Its subscribers would wait for ever.
        {
            host.ReportBug("a Redis message could not be delivered, so the subscribers of its database are closed", bug);
            Stop("this host has failed to pass one on");
        }

        End(_whyEnded!);
    }

    private async Task DeliverAllAsync()
    {
        while (await _updates.Reader.WaitToReadAsync())
        {
            for (var count = _updates.Reader.Count; count > 0 && _updates.Reader.TryRead(out var tracked); count--)
            {
                Deliver(tracked);
                Interlocked.Add(ref _backlogBytes, -BytesOf(tracked.Update));
            }

            foreach (var subscriber in _unflushed)
                subscriber.Flush();
            _unflushed.Clear();
        }
    }

    private void Deliver(Tracked tracked)
    {
        foreach (var (number, subscriptions) in _keyEvents)
            foreach (var keyEvent in KeyEvents.Of(tracked.Update, number))
                Deliver(keyEvent, subscriptions, tracked.Settings);
        foreach (var message in tracked.Update.Messages)
            Deliver(message, Channels.ReceiversOf(message.Channel.Span));
    }

    private void Deliver(KeyEvent keyEvent, Subscriptions subscriptions, ImmutableDictionary<string, EventSetting> settings)
    {
        var receivers = subscriptions.ReceiversOf(keyEvent.Message.Channel.Span);
        receivers.RemoveAll(receiver => settings.GetValueOrDefault(receiver.Subscriber.User)?.Admits(keyEvent) == false);
        Deliver(keyEvent.Message, receivers);
    }

    private void Deliver(ChannelMessage message, List<(Subscriber Subscriber, Subscription Subscription)> receivers)
    {
        if (receivers.Count == 0)
            return;
        var encoded = Subscriber.Encode(message.Channel, message.Payload);
        var hold = encoded.Length > ReplySender.ChunkBytes ? unread.Admit(encoded.Length) : null;
        foreach (var (subscriber, subscription) in receivers)
        {
            subscriber.Deliver(subscription, encoded, hold);
            _unflushed.Add(subscriber);
        }
    }

    /// <param name="Settings">As they were when this host applied the update, so that a later CONFIG SET takes no event away.</param>
    private readonly record struct Tracked(SessionProtocol.Changed Update, ImmutableDictionary<string, EventSetting> Settings);
}
