namespace Checkpoint.Redis;

/// <summary>SUBSCRIBE, its relatives, and PUBSUB.</summary>
internal static class SubscriberCommands
{
    /// <summary>Of all subscriptions of one user on this host. That is about 100,000 channels.</summary>
    private const long UserMaxBytes = 16 << 20;

    public static async Task<Reply> SubscribeAsync(Client client, byte[][] arguments, bool isPattern)
    {
        var what = isPattern ? "pattern" : "channel's name";
        var subscriptions = arguments.Skip(1).Select(name => new Subscription(Glob.Checked(name, what).Text(), isPattern)).ToList();
        var account = client.Account!;
        if (account.Activity[UserCount.SubscribedBytes] + subscriptions.Sum(one => Subscriber.BytesOf(one.Name)) > UserMaxBytes)
            throw ReplyException.Refusal($"the subscriptions of a user may take {UserMaxBytes >> 20} MiB on one host");
        if (subscriptions.Exists(one => KeyEvents.IsSilent(one, account.Grants.Count)))
            client.Statistics.OnError(arguments, KeyEvents.OnlyThese);

        client.Subscriber.User = account.Name;
        var listsOf = await JoinFeedsAsync(client, subscriptions);
        return Change(client, () =>
        {
            client.Subscriber.Add(arguments[0].Keyword(), subscriptions, listsOf);
            return Reply.None;
        });
    }

    public static Reply Unsubscribe(Client client, byte[][] arguments, bool isPattern)
    {
        var reply = Change(client, () => client.Subscriber.Remove(arguments, isPattern));
        if (client.Subscriber.IsEmpty)
            client.Server.Feeds.Leave(client.Subscriber);
        return reply;
    }

    public static Reply Channels(Client client, byte[][] arguments)
    {
        if (arguments.Length > 3)
            throw new ReplyException($"ERR unknown subcommand or wrong number of arguments for '{arguments[1].Quoted()}'. Try PUBSUB HELP.");
        var pattern = arguments.Length == 3 ? Glob.Checked(arguments[2]) : "*"u8.ToArray();
        var names = TotalsOf(client).Channels.Select(System.Text.Encoding.Latin1.GetBytes);
        return new Reply.List([.. names.Where(name => Glob.Matches(pattern, name)).Select(name => new Reply.Bulk(name))]);
    }

    public static Reply CountSubscribers(Client client, byte[][] arguments)
    {
        var totals = TotalsOf(client);
        return new Reply.List([.. arguments.Skip(2).SelectMany(name => (Reply[])[new Reply.Bulk(name), totals.SubscribersOf(name)])]);
    }

    public static Reply CountPatterns(Client client) => TotalsOf(client).PatternCount;

    /// <summary>Of the connections on all hosts that share the caller's channels.</summary>
    private static ChannelTotals TotalsOf(Client client) => client.Server.Subscribers.Of(client.Account!.Grants[0].Checkpoint);

    /// <summary>The client gets its confirmation only when the other hosts count the change. Its next commands need not wait for that.</summary>
    private static Reply Change(Client client, Func<Reply> change)
    {
        var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        client.Sender.NotBefore = told.Task;
        var before = client.Subscriber.Bytes;
        try
        {
            return change();
        }
        finally
        {
            client.Account!.Activity.Add(UserCount.SubscribedBytes, client.Subscriber.Bytes - before);
            client.Server.Subscribers.Tell(told);
        }
    }

    /// <returns>What tells where each of the subscriptions is to be listed.</returns>
    private static async Task<Func<Subscription, Subscriptions[]>> JoinFeedsAsync(Client client, List<Subscription> subscriptions)
    {
        var feeds = client.Server.Feeds;
        var grants = client.Account!.Grants;
        List<(Subscriptions List, Predicate<Subscription> Takes)> joined = [];

        // Sentinel's clients must be able to subscribe at a host that does not serve.
        if (!subscriptions.TrueForAll(one => Sentinel.IsOwnChannel(one.Name)))
            joined.Add(((await feeds.JoinAsync(grants[0], client.Subscriber)).Channels, _ => true));
        foreach (var (number, grant) in grants.Index())
        {
            Predicate<Subscription> takes = one => KeyEvents.IsFor(one, number);
            if (subscriptions.Exists(takes))
                joined.Add(((await feeds.JoinAsync(grant, client.Subscriber)).KeyEventsOf(number), takes));
        }

        return subscription => [.. joined.Where(one => one.Takes(subscription)).Select(one => one.List)];
    }
}
