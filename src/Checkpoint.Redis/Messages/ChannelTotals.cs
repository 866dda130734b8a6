using System.Collections.Concurrent;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>The subscribers of one database's channels on all hosts. One thread at a time changes it, and readers take no lock.</summary>
internal sealed class ChannelTotals
{
    private readonly ConcurrentDictionary<string, int> _channels = new();
    private readonly ConcurrentDictionary<string, int> _patterns = new();

    /// <summary>Of different patterns.</summary>
    public int PatternCount { get; private set; }

    public IEnumerable<string> Channels => _channels.Select(pair => pair.Key);

    public void Add(Subscription subscription, int amount)
    {
        var counts = subscription.IsPattern ? _patterns : _channels;
        var before = counts.GetValueOrDefault(subscription.Name);
        var after = before + amount;
        if (after == 0)
            counts.TryRemove(subscription.Name, out _);
        else
            counts[subscription.Name] = after;
        if (subscription.IsPattern)
            PatternCount += Math.Sign(after) - Math.Sign(before);
    }

    public int SubscribersOf(byte[] channel) => channel.Length <= Glob.PatternMaxBytes ? _channels.GetValueOrDefault(channel.Text()) : 0;

    /// <summary>With the patterns that match.</summary>
    public int ReceiversOf(byte[] channel, Keyspace keys)
    {
        if (PatternCount == 0)
            return SubscribersOf(channel);
        keys.RequirePool(); // Matching can take long.
        return SubscribersOf(channel) + _patterns.Where(pair => Matches(pair.Key, channel)).Sum(pair => pair.Value);
    }

    private static bool Matches(string pattern, byte[] channel)
    {
        try
        {
            return Glob.Matches(Encoding.Latin1.GetBytes(pattern), channel);
        }
        catch (ReplyException)
        {
            return false; // The subscriber's own host closes it when the message arrives, and logs why.
        }
    }
}
