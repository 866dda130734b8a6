namespace Checkpoint.Redis;

/// <summary>SUBSCRIBE, its relatives, and PUBSUB.</summary>
internal static class SubscriberCommands
{
    /// <summary>Of all subscriptions of one user on this host. That is about 100,000 channels.</summary>
    private const long UserMaxBytes = 16 << 20;

    public static async Task<Reply> SubscribeAsync(Client client, byte[][] arguments, bool isPattern)
    {
        var names = arguments.Skip(1).Select(name => Glob.Checked(name, isPattern ? "pattern" : "channel's name").Text()).ToList();
        var account = client.Account!;
        if (account.Activity[UserCount.SubscribedBytes] + names.Sum(Subscriber.BytesOf) > UserMaxBytes)
            throw new ReplyException($"ERR the subscriptions of a user may take {UserMaxBytes >> 20} MiB on one host");

        // Sentinel's clients must be able to subscribe at a host that does not serve.
        var feeds = client.Server.Feeds;
        if (!names.TrueForAll(Sentinel.IsOwnChannel))
            await feeds.JoinAsync(account.Grants[0], new(client.Subscriber, Number: null));
        foreach (var (number, grant) in account.Grants.Index())
            if (names.Exists(name => KeyEvents.IsFor(name, isPattern, number)))
                await feeds.JoinAsync(grant, new(client.Subscriber, number));
        var before = client.Subscriber.Bytes;
        try
        {
            client.Subscriber.Add(arguments[0].Keyword(), names, isPattern);
        }
        finally
        {
            account.Activity.Add(UserCount.SubscribedBytes, client.Subscriber.Bytes - before);
        }

        return new Reply.Several([]);
    }

    public static Reply Unsubscribe(Client client, byte[][] arguments, bool isPattern)
    {
        var before = client.Subscriber.Bytes;
        var reply = client.Subscriber.Remove(arguments, isPattern);
        client.Account!.Activity.Add(UserCount.SubscribedBytes, client.Subscriber.Bytes - before);
        if (client.Subscriber.IsEmpty)
            client.Server.Feeds.Leave(client.Subscriber);
        return reply;
    }

    public static Reply Channels(Client client, byte[][] arguments)
    {
        if (arguments.Length > 3)
            throw ReplyException.Arity("pubsub|channels");
        var pattern = arguments.Length == 3 ? Glob.Checked(arguments[2]) : "*"u8.ToArray();
        var names = NamesOf(client, isPattern: false).Distinct().Select(System.Text.Encoding.Latin1.GetBytes);
        return new Reply.List([.. names.Where(name => Glob.Matches(pattern, name)).Select(name => new Reply.Bulk(name))]);
    }

    public static Reply CountSubscribers(Client client, byte[][] arguments)
    {
        var counts = NamesOf(client, isPattern: false).CountBy(name => name).ToDictionary();
        return new Reply.List([.. arguments.Skip(2).SelectMany(name => (Reply[])[new Reply.Bulk(name), counts.GetValueOrDefault(name.Text())])]);
    }

    public static Reply CountPatterns(Client client) => NamesOf(client, isPattern: true).Distinct().Count();

    /// <summary>Of the connections on this host that share the caller's channels.</summary>
    private static IEnumerable<string> NamesOf(Client client, bool isPattern) =>
        client.Server.Feeds.SubscribersOf(client.Account!.Grants[0].Checkpoint).SelectMany(subscriber => subscriber.Names(isPattern));
}
