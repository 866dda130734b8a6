namespace Checkpoint.Redis;

/// <summary>Commands that set a connection up or end it.</summary>
internal static class ConnectionCommands
{
    private const int NameMaxBytes = 1024;

    public static async Task<Reply> HelloAsync(Client client, byte[][] arguments)
    {
        var version = arguments.Length > 1
            ? arguments[1].Integer("ERR Protocol version is not an integer or out of range")
            : client.Sender.IsResp3 ? 3 : 2;
        if (version is not (2 or 3))
            throw new ReplyException("NOPROTO unsupported protocol version");
        var (login, name) = HelloOptionsOf(arguments);
        if (login is [var user, var password])
            await client.Login.AuthenticateAsync(user.Quoted(), password);
        if (client.Account is null)
            throw new ReplyException("NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH "
                + "<user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time");
        if (name is not null)
            SetName(client, name);
        client.Sender.IsResp3 = version == 3;
        return new Reply.Map(
        [
            "server", "redis", "version", ServerCommands.Version, "proto", version, "id", client.Id,
            "mode", "standalone", "role", "master", "modules", new Reply.List([]),
        ]);
    }

    public static async Task<Reply> AuthAsync(Client client, byte[][] arguments)
    {
        if (arguments.Length > 3)
            throw ReplyException.Syntax;
        await client.Login.AuthenticateAsync(arguments.Length == 3 ? arguments[1].Quoted() : RedisUser.DefaultName, arguments[^1]);
        return Reply.Ok;
    }

    public static Reply Ping(Client client, byte[][] arguments) => GenericCommands.Ping(arguments) is var reply && client.OnlySubscribes
        ? new Reply.List(["pong", reply is Reply.Bulk ? reply : ""])
        : reply;

    public static Reply Quit(Client client)
    {
        client.IsClosing = true;
        return Reply.Ok;
    }

    public static Reply SetName(Client client, byte[] name)
    {
        if (name.AsSpan().ContainsAnyExceptInRange((byte)'!', (byte)'~'))
            throw new ReplyException("ERR Client names cannot contain spaces, newlines or special characters.");
        client.Name = name.Length <= NameMaxBytes
            ? name.Text()
            : throw ReplyException.Refusal($"a client name may have {NameMaxBytes} bytes");
        return Reply.Ok;
    }

    /// <summary>Release 0.10 accepts any value, so one that CLIENT LIST cannot show is adjusted instead of refused.</summary>
    public static Reply SetInfo(Client client, byte[][] arguments)
    {
        var value = string.Concat(arguments[3].Quoted().Select(letter => letter is >= '!' and <= '~' ? letter : '_'));
        switch (arguments[2].Keyword())
        {
            case "lib-name":
                client.LibraryName = value;
                return Reply.Ok;
            case "lib-ver":
                client.LibraryVersion = value;
                return Reply.Ok;
            default:
                return new Reply.Error($"ERR Unrecognized option '{arguments[2].Quoted()}'");
        }
    }

    private static (byte[][]? Login, byte[]? Name) HelloOptionsOf(byte[][] arguments)
    {
        (byte[][]? Login, byte[]? Name) options = default;
        for (var index = 2; index < arguments.Length; index++)
        {
            if (arguments[index].Keyword() == "auth" && index + 2 < arguments.Length)
                options.Login = [arguments[++index], arguments[++index]];
            else if (arguments[index].Keyword() == "setname" && index + 1 < arguments.Length)
                options.Name = arguments[++index];
            else
                throw new ReplyException($"ERR Syntax error in HELLO option '{arguments[index].Quoted()}'");
        }

        return options;
    }
}
