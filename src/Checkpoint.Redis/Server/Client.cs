using System.Net;

namespace Checkpoint.Redis;

/// <summary>The state of one connection, and the checks that each of its commands passes. Not thread-safe.</summary>
internal sealed class Client(RedisServer server, ReplySender sender, CommandSource source, long id, IPAddress address)
{
    /// <summary>Then the connection is closed.</summary>
    private const int FailedLoginsMax = 5;

    private static readonly KeyCommand NoEffect = new("", -1, Effect.Reads, _ => Reply.Ok);

    private int _failedLogins;
    private int _selected;

    /// <summary>The last SELECT was refused, so the client may believe that it works on another database.</summary>
    private bool _hasRefusedSelect;

    public RedisServer Server => server;

    public ReplySender Sender => sender;

    public long Id => id;

    /// <summary>When the present commands arrived. Their timeout counts from then.</summary>
    public long ArrivedAt { get; set; }

    public string Name { get; set; } = "";

    /// <summary>Null before the login.</summary>
    public Account? Account { get; private set; }

    public Caller Caller { get => field ?? throw NoLogin; private set; }

    public Pipeline Pipeline { get; } = new(sender, server.Counters);

    public Multi Multi => field ??= new(this, server.Options.RequestMaxBytes);

    public Subscriptions Subscriptions { get; } = new();

    /// <summary>In RESP2 a subscriber could not tell replies from messages.</summary>
    public bool OnlySubscribes => !sender.IsResp3 && !Subscriptions.IsEmpty;

    /// <summary>No further command is read.</summary>
    public bool IsClosing { get => field || Account is { IsRevoked: true } || source.IsAbandoned; set; }

    private static ReplyException NoLogin => new("NOAUTH Authentication required.");

    private Database Database { get => field ?? throw NoLogin; set; }

    /// <summary>Ends when the next command may begin. The reply goes to the pipeline.</summary>
    public async ValueTask ExecuteAsync(byte[][] arguments)
    {
        try
        {
            var (onKeys, onClient) = Admit(arguments);
            if (Multi.IsOpen && onClient?.Name is not ("exec" or "discard" or "multi" or "watch" or "quit"))
                Pipeline.Add(Multi.Queue(onKeys ?? WithinMulti(onClient!, arguments), arguments));
            else if (onClient is not null)
            {
                await Pipeline.DrainAsync();
                Pipeline.Add(await onClient.Body(this, arguments));
            }
            else if (IsQueued(onKeys!.Effect))
                Pipeline.Add(RunAsync(onKeys, arguments));
            else
                Pipeline.Add(await RunAsync(onKeys, arguments));
        }
        catch (ReplyException refused)
        {
            Multi.Fail();
            _hasRefusedSelect |= arguments[0].Keyword() == "select";
            source.OnError(refused.Reply);
            Pipeline.Add(refused.Reply);
        }

        if (Pipeline.IsFull)
            await Pipeline.DrainAsync();
    }

    public Task<Reply> RunAsync(KeyCommand command, byte[][] arguments)
    {
        var caller = Caller;
        return RunAsync(command.Effect, keys => command.Run(new(keys, arguments, caller)));
    }

    public Task<Reply> RunAsync(Effect effect, Func<Keyspace, Reply> run)
    {
        var work = new Work(run, source, ArrivedAt) { HasScript = effect == Effect.Script };
        return IsQueued(effect) ? Database.Enqueue(work) : Database.ReadAsync(work);
    }

    /// <summary>For commands on the whole database, which do not pass through its queue.</summary>
    public Database AdmittedDatabase() => source.RefusalOf(ArrivedAt) is { } refusal ? throw new ReplyException(refusal) : Database;

    /// <summary>Laravel selects its cache's database, ignores a refusal, and would then flush the database that has its locks.</summary>
    public Task<Reply> FlushAsync(byte[][] arguments)
    {
        if (!_hasRefusedSelect)
            return DatabaseCommands.FlushAsync(AdmittedDatabase(), arguments);
        var user = Account!.User;
        server.Host.Warn($"FLUSHDB of the Redis user {user.Name} is refused, because it followed a refused SELECT. "
            + $"The user has {user.Grants.Count} database(s); 'checkpoint users set FILE {user.Name} --databases 16' gives it more");
        throw new ReplyException($"ERR FLUSHDB would empty database {_selected}, because the last SELECT was refused");
    }

    public async Task LoginAsync(string user, byte[] password)
    {
        try
        {
            var account = await server.Accounts.LoginAsync(user, password, address);
            var database = account == Account ? _selected : 0;
            Account = account;
            Use(database);
        }
        catch (ReplyException)
        {
            IsClosing = ++_failedLogins == FailedLoginsMax;
            throw;
        }
    }

    public Reply Select(byte[] argument)
    {
        var index = argument.Integer();
        if (index < 0 || index >= Account!.User.Grants.Count)
            throw new ReplyException("ERR DB index is out of range");
        Use((int)index);
        _hasRefusedSelect = false;
        return Reply.Ok;
    }

    /// <summary>The only way to a database: by its place in the user's own list.</summary>
    private void Use(int index)
    {
        var grant = Account!.User.Grants[index];
        _selected = index;
        Database = server.DatabaseOf(grant);
        Caller = new(Account.User.Name, grant.MayWrite, Account.Scripts);
    }

    /// <summary>A read goes through the queue too if it has to see earlier writes of this connection.</summary>
    private bool IsQueued(Effect effect) => effect != Effect.Reads || !Pipeline.IsEmpty;

    private KeyCommand WithinMulti(ClientCommand command, byte[][] arguments) =>
        command.Name == "unwatch" || (command.Name == "select" && arguments[1].TryInteger() == _selected)
            ? NoEffect
            : throw new ReplyException("ERR Command not allowed inside a transaction");

    /// <summary>The checks are in Redis's order.</summary>
    private (KeyCommand? OnKeys, ClientCommand? OnClient) Admit(byte[][] arguments)
    {
        var name = ClientCommand.NameOf(arguments);
        var (onKeys, onClient) = (KeyCommand.All.GetValueOrDefault(name), ClientCommand.All.GetValueOrDefault(name));
        if (!KeyCommand.Fits(onKeys?.Arity ?? onClient?.Arity ?? throw ClientCommand.Unknown(arguments), arguments.Length))
            throw ReplyException.Arity(name);
        if (Account is null && name is not ("auth" or "hello" or "quit"))
            throw NoLogin;
        if ((onKeys?.Effect == Effect.Writes || name == "flushdb") && !Caller.MayWrite)
            throw KeyCommand.Denied(Caller, name);
        if (OnlySubscribes && name is not ("subscribe" or "psubscribe" or "unsubscribe" or "punsubscribe" or "ping" or "quit"))
            throw new ReplyException(
                $"ERR Can't execute '{name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        return (onKeys, onClient);
    }
}
