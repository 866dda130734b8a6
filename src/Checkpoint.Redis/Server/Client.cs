using System.Net;

namespace Checkpoint.Redis;

/// <summary>The state of one connection, as its commands see it. Not thread-safe.</summary>
internal sealed class Client
{
    public const string TooManyClients = "ERR max number of clients reached";

    public Client(RedisServer server, ReplySender sender, CommandSource source, long id, IPEndPoint address)
    {
        Server = server;
        Sender = sender;
        Source = source;
        Id = id;
        Address = address;
        Login = new(this, server);
        Selection = new(server);
        Statistics = new(this);
        Pipeline = new(sender, source.Buffers, Statistics.OnAnswered);
        Multi = new(this, server.Options.RequestMaxBytes);
        Runner = new(this);
    }

    public RedisServer Server { get; }

    public ReplySender Sender { get; }

    public CommandSource Source { get; }

    public long Id { get; }

    public IPEndPoint Address { get; }

    public ClientLogin Login { get; }

    public DatabaseSelection Selection { get; }

    public ClientStatistics Statistics { get; }

    public Pipeline Pipeline { get; }

    public Multi Multi { get; }

    public KeyCommandRunner Runner { get; }

    public required Subscriber Subscriber { get; init; }

    public required Blocker Blocker { get; init; }

    /// <summary>For the log.</summary>
    public string Whose => $"{(Account is { } account ? $"of the user {account.Name} " : "")}from {Address.Address}";

    /// <summary>When the present commands arrived. Their timeout counts from then.</summary>
    public long ArrivedAt { get; set; }

    public string Name { get; set; } = "";

    public string LibraryName { get; set; } = "";

    public string LibraryVersion { get; set; } = "";

    /// <summary>The name of the last command that was admitted.</summary>
    public string LastCommand { get; set; } = "NULL";

    /// <summary>Null before the login.</summary>
    public Account? Account => Login.Account;

    /// <summary>The command that is being dispatched; empty between two commands.</summary>
    public byte[][] Arguments { get; set; } = [];

    /// <summary>In RESP2 a subscriber could not tell replies from messages.</summary>
    public bool OnlySubscribes => !Sender.IsResp3 && !Subscriber.IsEmpty;

    /// <summary>No further command is read.</summary>
    public bool IsClosing { get => field || Login.IsRevoked || Source.IsAbandoned; set; }

    /// <summary>Makes it a new connection again, which has to log in.</summary>
    public Reply Reset()
    {
        Login.Reset();
        Multi.Reset();
        Selection.Reset();
        Name = "";
        Sender.IsResp3 = false;
        return new Reply.Status("RESET");
    }
}
