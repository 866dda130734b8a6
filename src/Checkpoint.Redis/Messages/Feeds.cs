using System.Collections.Concurrent;

namespace Checkpoint.Redis;

/// <summary>The <see cref="Feed"/> of each checkpoint that has subscribers on this host. Thread-safe.</summary>
internal sealed class Feeds(IRedisHost host, MajorityWatch majority, SubscriberCounts counts, TimeSpan timeout)
{
    private const string Replaced = "their database was created, deleted or replaced";

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<CheckpointName, Feed> _feeds = new();
    private readonly UnreadMessages _unread = new(host.InFlightMaxBytes);

    /// <summary>Ends when the subscriber can get all later updates of the checkpoint, or is closed if there are any.</summary>
    /// <exception cref="ReplyException">The checkpoint cannot be tracked now.</exception>
    public async Task<Feed> JoinAsync(RedisGrant grant, Subscriber subscriber)
    {
        var feed = await StartedFeedAsync(grant);
        lock (_gate)
        {
            if (_feeds.GetValueOrDefault(grant.Checkpoint) == feed)
            {
                feed.Add(subscriber);
                return feed;
            }
        }

        return await JoinAsync(grant, subscriber);
    }

    public void Leave(Subscriber subscriber)
    {
        foreach (var (_, feed) in _feeds)
            feed.Remove(subscriber);
    }

    /// <summary>Ends the feeds that nobody needs, and those that may be missing messages. Called by the server's timer.</summary>
    public void Check()
    {
        lock (_gate)
        {
            foreach (var (name, feed) in _feeds.Where(pair => pair.Value.Started.IsCompleted))
            {
                feed.Check();
                if (feed.IsUsed && !IsOutdated(name, feed))
                    continue;
                feed.End(Replaced);
                _feeds.TryRemove(name, out _);
            }
        }
    }

    public void EndAll()
    {
        foreach (var (_, feed) in _feeds)
            feed.End("the host is stopping");
    }

    /// <summary>Anybody can publish once the checkpoint exists.</summary>
    private bool CanHaveMessages(CheckpointName name) => host.UsageOf(name) is not null;

    private bool IsOutdated(CheckpointName name, Feed feed) =>
        feed.HasEnded || feed.Started.IsFaulted || (feed.IsAwaitingCheckpoint && CanHaveMessages(name));

    private async Task<Feed> StartedFeedAsync(RedisGrant grant)
    {
        Feed? feed;
        lock (_gate)
        {
            feed = _feeds.GetValueOrDefault(grant.Checkpoint);
            if (feed is null || IsOutdated(grant.Checkpoint, feed) || (feed.IsAwaitingCheckpoint && grant.MayWrite))
            {
                feed?.End(Replaced);
                var channels = new Subscriptions((subscription, amount) => counts.Add(new(grant.Checkpoint, subscription), amount));
                feed = new Feed(host, _unread, channels, counts);
                feed.Start(() => OpenAsync(grant));
                _feeds[grant.Checkpoint] = feed;
            }
        }

        await feed.Started;
        return feed;
    }

    /// <returns>Null if it does not exist. Libraries subscribe when they connect, so that is no error.</returns>
    private async Task<DatabaseHandle?> OpenAsync(RedisGrant grant)
    {
        await majority.WaitForLeaseAsync(host.Clock.GetTimestamp(), timeout);
        try
        {
            return await DatabaseHandle.OpenAsync(grant, host, timeout);
        }
        catch (HostException refused) when (refused.Status == AisStatus.NotExist)
        {
            return null;
        }
    }
}
