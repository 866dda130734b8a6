namespace Checkpoint.Redis;

/// <summary>The database that one connection has selected, and its rights there. Other threads may only read it.</summary>
internal sealed class DatabaseSelection(RedisServer server)
{
    public int Number { get; private set; }

    /// <summary>Null before the login.</summary>
    public RedisGrant? Grant { get; private set; }

    public Caller Caller { get => field ?? throw ClientLogin.Missing; private set; }

    public Database Database { get => field ?? throw ClientLogin.Missing; private set; }

    /// <summary>Database 0, which has the user's channels.</summary>
    public Database Home { get => field ?? throw ClientLogin.Missing; private set; }

    /// <summary>The last SELECT was refused, so the client may believe that it works on another database.</summary>
    public bool WasRefused { get; set; }

    public Reply Select(Account account, byte[] argument)
    {
        const string OutOfRange = "DB index is out of range";
        const int DatabasesOfRedis = 16;
        var index = argument.Integer();
        if (index < 0 || index >= account.Grants.Count)
            throw index is >= 0 and < DatabasesOfRedis ? ReplyException.Refusal(OutOfRange) : new ReplyException($"ERR {OutOfRange}");
        Use(account, (int)index);
        WasRefused = false;
        return Reply.Ok;
    }

    /// <summary>The only way to a database: by its place in the user's own list.</summary>
    public void Use(Account account, int index)
    {
        var grant = account.Grants[index];
        Grant = grant;
        Number = index;
        Database = server.DatabaseOf(grant);
        var home = account.Grants[0];
        Home = server.DatabaseOf(home);
        var channels = new CallerChannels(home.MayWrite, IsSelected: grant == home, server.Subscribers.Of(home.Checkpoint).ReceiversOf);
        Caller = new(account.Name, grant.MayWrite, account.Scripts, channels);
    }

    public void Reset()
    {
        WasRefused = false;
        Grant = null;
    }
}
