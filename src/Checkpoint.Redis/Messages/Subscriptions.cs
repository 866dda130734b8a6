using System.Text;

namespace Checkpoint.Redis;

/// <summary>A channel or a pattern.</summary>
internal readonly record struct Subscription(string Name, bool IsPattern);

/// <summary>Finds the subscribers of a message. Its cost grows with them and with the different patterns, and not with other channels. Thread-safe.</summary>
/// <param name="counted">Told by how much the number of subscribers has changed.</param>
internal sealed class Subscriptions(Action<Subscription, int>? counted = null)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Subscription, HashSet<Subscriber>> _subscribers = [];
    private readonly Dictionary<string, byte[]> _patterns = [];

    public void Add(Subscription subscription, Subscriber subscriber)
    {
        lock (_gate)
        {
            if (!_subscribers.ContainsKey(subscription))
                _subscribers[subscription] = [];
            _subscribers[subscription].Add(subscriber);
            if (subscription.IsPattern)
                _patterns[subscription.Name] = Encoding.Latin1.GetBytes(subscription.Name);
        }

        counted?.Invoke(subscription, 1);
    }

    public void Remove(Subscription subscription, Subscriber subscriber)
    {
        counted?.Invoke(subscription, -1);
        lock (_gate)
        {
            var subscribers = _subscribers[subscription];
            subscribers.Remove(subscriber);
            if (subscribers.Count > 0)
                return;
            _subscribers.Remove(subscription);
            if (subscription.IsPattern)
                _patterns.Remove(subscription.Name);
        }
    }

    /// <summary>Those of the channel itself come first. A subscriber is listed for each of its subscriptions that matches.</summary>
    public List<(Subscriber Subscriber, Subscription Subscription)> ReceiversOf(ReadOnlySpan<byte> channel)
    {
        List<(Subscriber, Subscription)> receivers = [];
        List<Subscriber> costly = [];
        lock (_gate)
        {
            if (channel.Length <= Glob.PatternMaxBytes)
                AddReceivers(new(Encoding.Latin1.GetString(channel), IsPattern: false), receivers);
            foreach (var (name, pattern) in _patterns)
            {
                try
                {
                    if (Glob.Matches(pattern, channel))
                        AddReceivers(new(name, IsPattern: true), receivers);
                }
                catch (ReplyException)
                {
                    costly.AddRange(_subscribers[new(name, IsPattern: true)]);
                }
            }
        }

        costly.ForEach(subscriber => subscriber.Drop("one of its patterns needs too much backtracking"));
        return receivers;
    }

    private void AddReceivers(Subscription subscription, List<(Subscriber, Subscription)> receivers)
    {
        if (_subscribers.TryGetValue(subscription, out var subscribers))
            receivers.AddRange(subscribers.Select(subscriber => (subscriber, subscription)));
    }
}
