namespace Checkpoint.Redis;

/// <summary>The user of one connection, and what the connection holds of that user's limits. Other threads may only read it.</summary>
internal sealed class ClientLogin(Client client, RedisServer server)
{
    /// <summary>Then the connection is closed.</summary>
    private const int FailedLoginsMax = 5;

    private int _failedLogins;
    private volatile Password? _password;

    public static ReplyException Missing => new("NOAUTH Authentication required.");

    /// <summary>Null before the login.</summary>
    public Account? Account => _password?.Account;

    /// <summary>It stays true after a RESET.</summary>
    public bool HasLoggedIn { get; private set; }

    /// <summary>The file no longer has the user's rights or password.</summary>
    public bool IsRevoked => _password is { IsRevoked: true };

    /// <summary>When it was opened or reset. Its time to log in counts from then.</summary>
    public long AnonymousSince { get; private set; } = server.Host.Clock.GetTimestamp();

    public async Task AuthenticateAsync(string user, byte[] password)
    {
        Password verified;
        try
        {
            verified = await server.Logins.CheckAsync(user, password, client.Address.Address);
        }
        catch (ReplyException)
        {
            _failedLogins++;
            client.IsClosing = _failedLogins == FailedLoginsMax;
            throw;
        }

        if (verified.Account != Account && !client.Subscriber.IsEmpty)
            throw ReplyException.Refusal("a connection with subscriptions cannot change its user");
        if (verified.Account != Account)
            server.Feeds.Leave(client.Subscriber);
        if (verified.Account.Name != Account?.Name)
            TakePlace(verified.Account);
        var database = verified.Account == Account ? client.Selection.Number : 0;
        _password = verified;
        HasLoggedIn = true;
        client.Selection.Use(verified.Account, database);
    }

    /// <summary>Gives back its place among the user's connections, and its subscriptions.</summary>
    public void Release()
    {
        if (Account is not { } account)
            return;
        server.UserConnections.Remove(account.Name);
        server.Feeds.Leave(client.Subscriber);
        account.Activity.Add(UserCount.SubscribedBytes, -client.Subscriber.Bytes);
        client.Subscriber.Clear();
    }

    public void Reset()
    {
        // A client without a password must not prolong its time to log in.
        if (Account is not null)
            AnonymousSince = server.Host.Clock.GetTimestamp();
        Release();
        _password = null;
    }

    private void TakePlace(Account account)
    {
        var hasPlace = server.UserConnections.TryAdd(account.Name, server.Accounts.All.Count);
        account.Activity.Add(hasPlace ? UserCount.Logins : UserCount.RefusedConnections);
        if (!hasPlace)
        {
            client.IsClosing = true;
            server.OnDropped(
                $"of the user {account.Name} from {client.Address.Address}",
                $"the rest of checkpoint.redis.connections-max = {server.Options.ConnectionsMax} is kept for other users, "
                + $"and the user {server.UserConnections.Largest} holds most");
            throw new ReplyException(Client.TooManyClients);
        }

        Release();
        client.Source.Buffers.User = account.Name;
    }
}
