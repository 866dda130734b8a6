namespace Checkpoint.Redis;

/// <summary>CLIENT LIST, INFO and KILL. They know only the connections that the caller's user has on this host.</summary>
internal static class ClientList
{
    public static Reply Info(Client client) => Lines(Own(client).Where(connection => connection.Client == client));

    public static Reply List(Client client, byte[][] arguments)
    {
        var own = Own(client);
        if (arguments.Length == 2)
            return Lines(own);
        if (arguments.Length == 4 && arguments[2].Keyword() == "type")
            return Lines(own.Where(FilterOf("type", arguments[3])));
        if (arguments.Length < 4 || arguments[2].Keyword() != "id")
            throw ReplyException.Syntax;
        var ids = arguments.Skip(3).Select(id => id.Integer("ERR Invalid client ID")).ToHashSet();
        return Lines(own.Where(connection => ids.Contains(connection.Client.Id)));
    }

    public static Reply Kill(Client client, byte[][] arguments)
    {
        // The old form has only an address, and may name the caller.
        if (arguments.Length == 3)
            return Kill(Own(client).Where(FilterOf("addr", arguments[2]))) > 0 ? Reply.Ok : new Reply.Error("ERR No such client");

        var chosen = Own(client);
        var skipsCaller = true;
        foreach (var pair in arguments.Skip(2).Chunk(2))
        {
            if (pair is not [var option, var value])
                throw ReplyException.Syntax;
            if (option.Keyword() != "skipme")
                chosen = chosen.FindAll(new(FilterOf(option.Keyword(), value)));
            else if (value.Keyword() is "yes" or "no")
                skipsCaller = value.Keyword() == "yes";
            else
                throw ReplyException.Syntax;
        }

        return Kill(chosen.Where(connection => !skipsCaller || connection.Client != client));
    }

    private static int Kill(IEnumerable<Connection> connections)
    {
        var killed = connections.ToList();
        foreach (var connection in killed)
        {
            connection.Client.IsClosing = true;
            connection.Close();
        }

        return killed.Count;
    }

    private static List<Connection> Own(Client client) =>
    [
        .. from connection in client.Server.Connections
           where connection.Client.Account?.Name == client.Account!.Name && !connection.Client.IsClosing
           orderby connection.Client.Id
           select connection,
    ];

    private static Func<Connection, bool> FilterOf(string option, byte[] value)
    {
        var text = value.Quoted();
        return (option, value.Keyword()) switch
        {
            ("id", _) when value.TryInteger() is > 0 and var id => connection => connection.Client.Id == id,
            ("id", _) => throw new ReplyException("ERR client-id should be greater than 0"),
            ("addr", _) => connection => $"{connection.Client.Address}" == text,
            ("laddr", _) => connection => $"{connection.LocalAddress}" == text,
            ("user", _) => connection => connection.Buffers.User == text,
            ("type", "normal") => connection => connection.Client.Subscriber.IsEmpty,
            ("type", "pubsub") => connection => !connection.Client.Subscriber.IsEmpty,
            ("type", "master" or "replica" or "slave") => _ => false,
            ("type", _) => throw new ReplyException($"ERR Unknown client type '{text}'"),
            _ => throw ReplyException.Syntax,
        };
    }

    private static Reply.Verbatim Lines(IEnumerable<Connection> connections) => new(string.Concat(connections.Select(LineOf)));

    /// <summary>It has all fields of Redis, because libraries expect them. Those that mean nothing here are 0.</summary>
    private static string LineOf(Connection connection)
    {
        var client = connection.Client;
        var clock = client.Server.Host.Clock;
        var buffers = connection.Buffers;
        var flags = client switch
        {
            { Multi.IsOpen: true } => "x",
            { Blocker.IsBlocked: true } => "b",
            { Subscriber.IsEmpty: false } => "P",
            _ => "N",
        };
        return $"id={client.Id} addr={client.Address} laddr={connection.LocalAddress} fd=0 name={client.Name} "
            + $"age={(long)clock.GetElapsedTime(connection.OpenedAt).TotalSeconds} "
            + $"idle={(long)clock.GetElapsedTime(Math.Max(client.ArrivedAt, connection.OpenedAt)).TotalSeconds} flags={flags} "
            + $"db={client.Selection.Number} "
            + $"sub={client.Subscriber.ChannelCount} psub={client.Subscriber.PatternCount} ssub=0 "
            + $"multi={client.Multi.Count} qbuf={buffers.RequestBytes} qbuf-free=0 argv-mem=0 multi-mem={client.Multi.Bytes} rbs=0 rbp=0 "
            + $"obl=0 oll=0 omem={buffers.ReplyBytes} tot-mem={buffers.Bytes} events=r cmd={client.LastCommand} "
            + $"user={buffers.User} redir=-1 resp={(client.Sender.IsResp3 ? 3 : 2)} "
            + $"lib-name={client.LibraryName} lib-ver={client.LibraryVersion}\n";
    }
}
