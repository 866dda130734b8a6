namespace Checkpoint.Redis;

/// <summary>
/// The large messages that some subscriber has yet to take. All subscribers of one share its bytes, so it counts once. A new message never
/// waits for room, because that would delay all channels: instead, those who have not taken the oldest are closed. Thread-safe.
/// </summary>
internal sealed class UnreadMessages(long maxBytes)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<Entry> _entries = new();
    private long _bytes;

    /// <summary>Makes room for a message.</summary>
    /// <returns>What counts the message for a subscriber. Its result ends that.</returns>
    public Func<Subscriber, Action> Admit(int bytes)
    {
        foreach (var subscriber in TakeOldest(bytes))
            subscriber.Drop($"it has not taken the oldest of the unread messages, which exceed checkpoint.sessions.in-flight-max = {maxBytes} bytes");
        var node = new LinkedListNode<Entry>(new(bytes, []));
        return subscriber => Hold(node, subscriber);
    }

    private List<Subscriber> TakeOldest(int bytes)
    {
        List<Subscriber> behind = [];
        lock (_gate)
        {
            while (_bytes + bytes > maxBytes && _entries.First is { } oldest)
            {
                behind.AddRange(oldest.Value.Holders);
                Remove(oldest);
            }
        }

        return behind;
    }

    private Action Hold(LinkedListNode<Entry> node, Subscriber subscriber)
    {
        lock (_gate)
        {
            if (node.List is null)
            {
                _entries.AddLast(node);
                _bytes += node.Value.Bytes;
            }

            var holder = node.Value.Holders.AddLast(subscriber);
            return () => Release(node, holder);
        }
    }

    private void Release(LinkedListNode<Entry> node, LinkedListNode<Subscriber> holder)
    {
        lock (_gate)
        {
            node.Value.Holders.Remove(holder);
            if (node.Value.Holders.Count == 0 && node.List is not null)
                Remove(node);
        }
    }

    private void Remove(LinkedListNode<Entry> node)
    {
        _entries.Remove(node);
        _bytes -= node.Value.Bytes;
    }

    private sealed record Entry(int Bytes, LinkedList<Subscriber> Holders);
}
