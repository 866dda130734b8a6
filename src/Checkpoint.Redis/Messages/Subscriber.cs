using System.Buffers;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>One connection's channels and patterns, and the way of a message to it. Thread-safe.</summary>
/// <param name="drop">Closes the connection, for this reason.</param>
internal sealed class Subscriber(ReplySender sender, BufferShare buffers, Action<string> drop)
{
    /// <summary>Each message is matched against each of them.</summary>
    public const int PatternsMax = 128;

    /// <summary>It is held while a confirmation or a message is written, so that no message comes before the one or after the other.</summary>
    private readonly Lock _gate = new();

    /// <summary>Each subscription, and where it is listed.</summary>
    private readonly Dictionary<Subscription, Subscriptions[]> _own = [];

    /// <summary>Who has subscribed. That user's <see cref="EventSetting"/> applies.</summary>
    public string User { get; set; } = "";

    public int ChannelCount => _own.Count - PatternCount;

    public int PatternCount { get; private set; }

    public bool IsEmpty => _own.Count == 0;

    /// <summary>What its subscriptions take of the host's memory.</summary>
    public long Bytes { get; private set; }

    /// <summary>It gets no further message, because it may have missed one.</summary>
    public bool IsDropped { get; private set; }

    public static long BytesOf(string name) => 64 + (sizeof(char) * name.Length);

    /// <summary>Writes the confirmations itself.</summary>
    /// <param name="command">SUBSCRIBE or PSUBSCRIBE, in lower case.</param>
    /// <param name="listsOf">Where a subscription is to be listed.</param>
    public void Add(string command, List<Subscription> subscriptions, Func<Subscription, Subscriptions[]> listsOf)
    {
        lock (_gate)
        {
            if (PatternCount + subscriptions.Distinct().Count(one => one.IsPattern && !_own.ContainsKey(one)) > PatternsMax)
                throw ReplyException.Refusal($"a connection may have {PatternsMax} patterns");
            foreach (var subscription in subscriptions)
            {
                if (!_own.ContainsKey(subscription))
                    Add(subscription, listsOf(subscription));
                sender.Write(new Reply.Push([command, subscription.Name, _own.Count]));
            }
        }
    }

    /// <param name="arguments">UNSUBSCRIBE or PUNSUBSCRIBE. Without names, it removes all of that kind.</param>
    public Reply Remove(byte[][] arguments, bool isPattern)
    {
        lock (_gate)
        {
            var command = arguments[0].Keyword();
            List<Subscription> removed = arguments.Length > 1
                ? [.. arguments.Skip(1).Select(name => new Subscription(name.Text(), isPattern))]
                : [.. _own.Keys.Where(one => one.IsPattern == isPattern)];
            if (removed.Count == 0)
                return new Reply.Push([command, Reply.Nil, _own.Count]);
            return new Reply.Several(removed.ConvertAll(subscription =>
            {
                Remove(subscription);
                return new Reply.Push([command, subscription.Name, _own.Count]);
            }));
        }
    }

    /// <summary>The connection has ended.</summary>
    public void Clear()
    {
        lock (_gate)
            _own.Keys.ToList().ForEach(Remove);
    }

    /// <summary>It never waits. Call <see cref="Flush"/> after the last message.</summary>
    /// <param name="message">From <see cref="Encode"/>.</param>
    /// <param name="hold">For a large message, from <see cref="UnreadMessages"/>. Null for one that is to be copied.</param>
    public void Deliver(Subscription subscription, ReadOnlyMemory<byte> message, Func<Subscriber, Action>? hold) => Send(() =>
    {
        if (buffers.UnsentBytes > BufferBudget.FreeBytes && buffers.IsOverBudget)
            throw new DropException("it has left messages unread while the host's buffers are full");
        if (_own.ContainsKey(subscription))
            sender.Write(subscription.IsPattern ? ["pmessage", subscription.Name] : ["message"], message, hold is null ? null : () => hold(this));
    });

    /// <summary>For a message of Sentinel, which belongs to no database.</summary>
    public void Notify(string channel, string payload) => Send(() =>
    {
        var name = Encoding.Latin1.GetBytes(channel);
        foreach (var subscription in _own.Keys.Where(one => one.IsPattern ? Glob.Matches(Encoding.Latin1.GetBytes(one.Name), name) : one.Name == channel))
            Deliver(subscription, Encode(name, Encoding.Latin1.GetBytes(payload)), hold: null);
        sender.Flush();
    });

    public void Flush() => Send(sender.Flush);

    public void Drop(string why)
    {
        var wasDropped = IsDropped;
        IsDropped = true;
        if (!wasDropped && !buffers.IsClosed)
            drop(why);
    }

    /// <summary>The part of a message that is the same for all subscribers.</summary>
    public static ReadOnlyMemory<byte> Encode(ReadOnlyMemory<byte> channel, ReadOnlyMemory<byte> payload)
    {
        var bytes = new ArrayBufferWriter<byte>(channel.Length + payload.Length + (2 * Reply.HeadBytes));
        new ReplyEncoder(part => bytes.Write(part)).Write(new Reply.Several([new Reply.Bulk(channel), new Reply.Bulk(payload)]));
        return bytes.WrittenMemory;
    }

    private void Add(Subscription subscription, Subscriptions[] lists)
    {
        _own[subscription] = lists;
        Array.ForEach(lists, list => list.Add(subscription, this));
        PatternCount += subscription.IsPattern ? 1 : 0;
        Bytes += BytesOf(subscription.Name);
    }

    private void Remove(Subscription subscription)
    {
        if (_own.GetValueOrDefault(subscription) is not { } lists)
            return;
        _own.Remove(subscription);
        Array.ForEach(lists, list => list.Remove(subscription, this));
        PatternCount -= subscription.IsPattern ? 1 : 0;
        Bytes -= BytesOf(subscription.Name);
    }

    private void Send(Action write)
    {
        try
        {
            lock (_gate)
                if (!IsDropped)
                    write();
        }
        catch (DropException limit)
        {
            Drop(limit.Message);
        }
    }
}
