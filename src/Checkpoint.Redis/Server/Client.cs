using System.Net;

namespace Checkpoint.Redis;

/// <summary>The state of one connection, and the checks that each of its commands passes. Not thread-safe.</summary>
internal sealed class Client(RedisServer server, ReplySender sender, CommandSource source, long id, IPEndPoint address)
{
    public const string TooManyClients = "ERR max number of clients reached";

    /// <summary>Then the connection is closed.</summary>
    private const int FailedLoginsMax = 5;

    private static readonly KeyCommand NoEffect = new("", -1, Effect.Reads, _ => Reply.Ok);

    private int _failedLogins;
    private volatile Password? _password;
    private byte[][] _arguments = [];

    /// <summary>The last command whose messages may need a commit of their own.</summary>
    private Task<Reply> _published = Task.FromResult(Reply.Ok);

    /// <summary>The last SELECT was refused, so the client may believe that it works on another database.</summary>
    private bool _hasRefusedSelect;

    public RedisServer Server => server;

    public ReplySender Sender => sender;

    public long Id => id;

    public IPEndPoint Address => address;

    /// <summary>For the log.</summary>
    public string Whose => $"{(Account is { } account ? $"of the user {account.Name} " : "")}from {address.Address}";

    /// <summary>When the present commands arrived. Their timeout counts from then.</summary>
    public long ArrivedAt { get; set; }

    public string Name { get; set; } = "";

    public string LibraryName { get; set; } = "";

    public string LibraryVersion { get; set; } = "";

    /// <summary>The name of the last command that was admitted.</summary>
    public string LastCommand { get; private set; } = "NULL";

    /// <summary>Null before the login.</summary>
    public Account? Account => _password?.Account;

    /// <summary>It stays true after a RESET.</summary>
    public bool HasLoggedIn { get; private set; }

    /// <summary>The file no longer has the user's rights or password.</summary>
    public bool IsRevoked => _password is { IsRevoked: true };

    /// <summary>The number of the database.</summary>
    public int Selected { get; private set; }

    /// <summary>To the selected database; null before the login.</summary>
    public RedisGrant? Grant { get; private set; }

    public Caller Caller { get => field ?? throw NoLogin; private set; }

    public Pipeline Pipeline => field ??= new(sender, source.Buffers, Statistics.OnAnswered);

    public ClientStatistics Statistics => field ??= new(this);

    public Multi Multi => field ??= new(this, server.Options.RequestMaxBytes);

    public required Subscriber Subscriber { get; init; }

    public required Blocker Blocker { get; init; }

    /// <summary>When it was opened or reset. Its time to log in counts from then.</summary>
    public long AnonymousSince { get; private set; } = server.Host.Clock.GetTimestamp();

    /// <summary>In RESP2 a subscriber could not tell replies from messages.</summary>
    public bool OnlySubscribes => !sender.IsResp3 && !Subscriber.IsEmpty;

    /// <summary>No further command is read.</summary>
    public bool IsClosing { get => field || IsRevoked || source.IsAbandoned; set; }

    private static ReplyException NoLogin => new("NOAUTH Authentication required.");

    private Database Database { get => field ?? throw NoLogin; set; }

    /// <summary>Database 0, which has the user's channels.</summary>
    private Database Home { get => field ?? throw NoLogin; set; }

    private Action<Work> Finished => field ??= Statistics.OnFinished;

    /// <summary>Ends when the next command may begin. The reply goes to the pipeline.</summary>
    public async ValueTask ExecuteAsync(byte[][] arguments)
    {
        _arguments = arguments;
        try
        {
            var (onKeys, onClient) = Admit(arguments);
            LastCommand = onKeys?.Name ?? onClient!.Name;
            if (Multi.IsOpen && onClient?.Name is not ("exec" or "discard" or "multi" or "watch" or "quit" or "reset"))
                Pipeline.Add(Multi.Queue(onKeys ?? WithinMulti(onClient!, arguments), arguments));
            else if (onClient is not null)
            {
                await Pipeline.DrainAsync();
                if (!onClient.IsQuick)
                    await LoopLimits.LeaveLoop();
                Pipeline.Add(onClient.Body(this, arguments));
                await Pipeline.DrainAsync();
            }
            else if (onKeys!.BlockingOf?.Invoke(arguments) is { } blocking)
                await BlockAsync(onKeys, blocking);
            else if (IsQueued(onKeys.Effect))
                Pipeline.Add(RunAsync(onKeys, arguments));
            else
            {
                var read = WorkOf(onKeys.Effect, BodyOf(onKeys, arguments));
                if (Database.TryRead(read) is { } reply)
                {
                    Pipeline.Add(reply);
                }
                else
                {
                    Pipeline.Add(Database.RunAsync(read));
                    await Pipeline.DrainAsync();
                }
            }
        }
        catch (ReplyException refused)
        {
            Multi.Fail();
            _hasRefusedSelect |= arguments[0].Keyword() == "select";
            source.OnError(refused.Reply);
            Statistics.OnError(arguments, refused.Reply);
            Pipeline.Add(refused.Reply);
        }

        _arguments = []; // An idle connection must not keep its last request.
        if (Pipeline.IsFull)
            await Pipeline.DrainAsync();
    }

    public Task<Reply> RunAsync(KeyCommand command, byte[][] arguments) =>
        RunAsync(command.Effect, BodyOf(command, arguments), mayPublish: command.Effect != Effect.Writes);

    public Task<Reply> RunAsync(Effect effect, Func<Keyspace, Reply> run, bool mayPublish = true)
    {
        var work = WorkOf(effect, run);
        if (!work.IsQueued && Database.TryRead(work) is { } reply)
            return Task.FromResult(reply);
        var running = Database.RunAsync(work);
        if (Caller.Channels.IsSelected || effect == Effect.Reads || !mayPublish)
            return running;
        _published = PublishAfterAsync(work, running, _published);
        return _published;
    }

    /// <summary>For commands on the whole database, which do not pass through its queue.</summary>
    public Database AdmittedDatabase()
    {
        source.Check(ArrivedAt);
        return source.Refusal is { } refusal ? throw new ReplyException(refusal) : Database;
    }

    /// <summary>Laravel selects its cache's database, ignores a refusal, and would then flush the database that has its locks.</summary>
    /// <param name="isAll">All databases that the user may write, instead of the selected one.</param>
    public async Task<Reply> FlushAsync(byte[][] arguments, bool isAll)
    {
        var user = Account!;
        var command = isAll ? "FLUSHALL" : "FLUSHDB";
        if (_hasRefusedSelect)
        {
            server.Host.Warn($"{command} of the Redis user {user.Name} is refused, because it followed a refused SELECT. "
                + $"The user has {user.Grants.Count} database(s); 'checkpoint users set FILE {user.Name} --databases 16' gives it more");
            throw ReplyException.Refusal($"{command} would empty database {Selected}, because the last SELECT was refused");
        }

        var selected = AdmittedDatabase();
        var databases = isAll ? user.Grants.Where(grant => grant.MayWrite).Distinct().Select(server.DatabaseOf) : [selected];
        var began = server.Host.Clock.GetTimestamp();
        var reply = await DatabaseCommands.FlushAsync(databases, arguments, source, ArrivedAt);
        Statistics.OnRun(arguments, server.Host.Clock.GetElapsedTime(began));
        return reply;
    }

    public async Task LoginAsync(string user, byte[] password)
    {
        Password verified;
        try
        {
            verified = await server.Logins.CheckAsync(user, password, address.Address);
        }
        catch (ReplyException)
        {
            _failedLogins++;
            IsClosing = _failedLogins == FailedLoginsMax;
            throw;
        }

        if (verified.Account != Account && !Subscriber.IsEmpty)
            throw ReplyException.Refusal("a connection with subscriptions cannot change its user");
        if (verified.Account != Account)
            server.Feeds.Leave(Subscriber);
        if (verified.Account.Name != Account?.Name)
            TakePlace(verified.Account);
        var database = verified.Account == Account ? Selected : 0;
        _password = verified;
        HasLoggedIn = true;
        Use(database);
    }

    public void OnEnded()
    {
        if (Account is not { } account)
            return;
        server.UserConnections.Remove(account.Name);
        server.Feeds.Leave(Subscriber);
        account.Activity.Add(UserCount.SubscribedBytes, -Subscriber.Bytes);
        Subscriber.Clear();
    }

    /// <summary>Makes it a new connection again, which has to log in.</summary>
    public Reply Reset()
    {
        // A client without a password must not prolong its time to log in.
        if (Account is not null)
            AnonymousSince = server.Host.Clock.GetTimestamp();
        OnEnded();
        Multi.Reset();
        _password = null;
        _hasRefusedSelect = false;
        Grant = null;
        Name = "";
        sender.IsResp3 = false;
        return new Reply.Status("RESET");
    }

    public Reply Select(byte[] argument)
    {
        const string OutOfRange = "DB index is out of range";
        const int DatabasesOfRedis = 16;
        var index = argument.Integer();
        if (index < 0 || index >= Account!.Grants.Count)
            throw index is >= 0 and < DatabasesOfRedis ? ReplyException.Refusal(OutOfRange) : new ReplyException($"ERR {OutOfRange}");
        Use((int)index);
        _hasRefusedSelect = false;
        return Reply.Ok;
    }

    private async Task BlockAsync(KeyCommand command, Blocking blocking)
    {
        // The client may need its earlier replies to go on, and other clients need the buffers.
        await Pipeline.DrainAsync();
        sender.Flush();
        var work = WorkOf(command.Effect, BodyOf(command, _arguments), blocking);
        source.Buffers.SetRequests(Multi.Bytes);
        var reply = await Blocker.RunAsync(Database, work, Account!.Activity);

        // The wait is no latency, and does not count against the timeout of the commands behind it.
        ArrivedAt = work.BeganAt;
        Pipeline.Add(Task.FromResult(reply));
        await Pipeline.DrainAsync();
    }

    private Func<Keyspace, Reply> BodyOf(KeyCommand command, byte[][] arguments)
    {
        var caller = Caller;
        return keys => command.Run(new(keys, arguments, caller));
    }

    private Work WorkOf(Effect effect, Func<Keyspace, Reply> run, Blocking? blocking = null) => new(run, source, ArrivedAt, Finished)
    {
        Arguments = _arguments,
        HasScript = effect == Effect.Script,
        IsRead = effect == Effect.Reads,
        Blocking = blocking,
        IsQueued = blocking is not null || IsQueued(effect),
        NeedsPool = effect == Effect.Script || source.Buffers.RequestBytes > LoopLimits.BytesMax,
    };

    /// <summary>The channels belong to database 0, so the messages of a commit in another database need a second one.</summary>
    /// <param name="earlier">Its messages go out first.</param>
    private async Task<Reply> PublishAfterAsync(Work work, Task<Reply> running, Task earlier)
    {
        var reply = await running;
        await earlier;
        if (work.LastRun is not { LaterMessages: { Count: > 0 } messages })
            return reply;

        // A source of its own, because a TRYAGAIN would make the client repeat what has been applied.
        var publishing = new Work(
            keys =>
            {
                keys.Charge(messages.Sum(message => message.Bytes));
                messages.ForEach(keys.Publish);
                return Reply.Ok;
            },
            new(source.Clock, source.Buffers, () => false),
            server.Host.Clock.GetTimestamp(),
            finished: null);
        return await Home.RunAsync(publishing) is Reply.Error error
            ? new Reply.Error($"ERR outcome unknown: the command was applied, but its messages may be lost ({error.Text})")
            : reply;
    }

    private void TakePlace(Account account)
    {
        var hasPlace = server.UserConnections.TryAdd(account.Name, server.Accounts.All.Count);
        account.Activity.Add(hasPlace ? UserCount.Logins : UserCount.RefusedConnections);
        if (!hasPlace)
        {
            IsClosing = true;
            server.OnDropped(
                $"of the user {account.Name} from {address.Address}",
                $"the rest of checkpoint.redis.connections-max = {server.Options.ConnectionsMax} is kept for other users, "
                + $"and the user {server.UserConnections.Largest} holds most");
            throw new ReplyException(TooManyClients);
        }

        OnEnded();
        source.Buffers.User = account.Name;
    }

    /// <summary>The only way to a database: by its place in the user's own list.</summary>
    private void Use(int index)
    {
        var grant = Account!.Grants[index];
        Grant = grant;
        Selected = index;
        Database = server.DatabaseOf(grant);
        var home = Account.Grants[0];
        Home = server.DatabaseOf(home);
        var channels = new CallerChannels(home.MayWrite, IsSelected: grant == home, server.Subscribers.Of(home.Checkpoint).ReceiversOf);
        Caller = new(Account.Name, grant.MayWrite, Account.Scripts, channels);
    }

    /// <summary>A read goes through the queue too if it has to see earlier writes of this connection.</summary>
    private bool IsQueued(Effect effect) => effect != Effect.Reads || !Pipeline.IsEmpty;

    private KeyCommand WithinMulti(ClientCommand command, byte[][] arguments) =>
        command.Name == "unwatch" || (command.Name == "select" && arguments[1].TryInteger() == Selected)
            ? NoEffect
            : throw ReplyException.Refusal("Command not allowed inside a transaction");

    /// <summary>The checks are in Redis's order.</summary>
    private (KeyCommand? OnKeys, ClientCommand? OnClient) Admit(byte[][] arguments)
    {
        var onKeys = KeyCommand.Find(arguments[0]);
        var name = onKeys?.Name ?? ClientCommand.NameOf(arguments);
        onKeys ??= KeyCommand.All.GetValueOrDefault(name);
        var onClient = ClientCommand.All.GetValueOrDefault(name);
        if (!KeyCommand.Fits(onKeys?.Arity ?? onClient?.Arity ?? throw ClientCommand.Unknown(arguments), arguments.Length))
            throw ReplyException.Arity(name);
        if (Account is null && name is not ("auth" or "hello" or "quit" or "reset"))
            throw NoLogin;
        if (onKeys?.IsDeniedTo(Caller) == true || (name == "flushdb" && !Caller.MayWrite)
            || (name == "flushall" && !Account!.Grants.Any(grant => grant.MayWrite)))
            throw KeyCommand.Denied(Caller, name);
        if (OnlySubscribes && name is not ("subscribe" or "psubscribe" or "unsubscribe" or "punsubscribe" or "ping" or "quit" or "reset"))
            throw new ReplyException(
                $"ERR Can't execute '{name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        return (onKeys, onClient);
    }
}
