namespace Checkpoint.Redis;

/// <summary>Finds each command of a connection, checks that it may run, and passes it on.</summary>
internal static class CommandDispatch
{
    private static readonly KeyCommand NoEffect = new("", -1, Effect.Reads, _ => Reply.Ok);

    /// <summary>Ends when the next command may begin. The reply goes to the pipeline.</summary>
    public static async ValueTask ExecuteAsync(Client client, byte[][] arguments)
    {
        client.Arguments = arguments;
        try
        {
            var (onKeys, onClient) = Admit(client, arguments);
            client.LastCommand = onKeys?.Name ?? onClient!.Name;
            if (client.Multi.IsOpen && onClient?.Name is not ("exec" or "discard" or "multi" or "watch" or "quit" or "reset"))
                client.Pipeline.Add(client.Multi.Queue(onKeys ?? WithinMulti(client, onClient!, arguments), arguments));
            else if (onClient is not null)
                await RunAloneAsync(client, onClient, arguments);
            else
                await client.Runner.ExecuteAsync(onKeys!, arguments);
        }
        catch (ReplyException refused)
        {
            Refuse(client, arguments, refused.Reply);
        }

        client.Arguments = []; // An idle connection must not keep its last request.
        if (client.Pipeline.IsFull)
            await client.Pipeline.DrainAsync();
    }

    private static async ValueTask RunAloneAsync(Client client, ClientCommand command, byte[][] arguments)
    {
        await client.Pipeline.DrainAsync();
        if (!command.IsQuick)
            await LoopLimits.LeaveLoop();
        client.Pipeline.Add(command.Body(client, arguments));
        await client.Pipeline.DrainAsync();
    }

    private static void Refuse(Client client, byte[][] arguments, Reply.Error error)
    {
        client.Multi.Fail();
        client.Selection.WasRefused |= arguments[0].Keyword() == "select";
        client.Source.OnError(error);
        client.Statistics.OnError(arguments, error);
        client.Pipeline.Add(error);
    }

    private static KeyCommand WithinMulti(Client client, ClientCommand command, byte[][] arguments) =>
        command.Name == "unwatch" || (command.Name == "select" && arguments[1].TryInteger() == client.Selection.Number)
            ? NoEffect
            : throw ReplyException.Refusal("Command not allowed inside a transaction");

    /// <summary>The checks are in Redis's order.</summary>
    private static (KeyCommand? OnKeys, ClientCommand? OnClient) Admit(Client client, byte[][] arguments)
    {
        var onKeys = KeyCommand.Find(arguments[0]);
        var name = onKeys?.Name ?? ClientCommand.NameOf(arguments);
        onKeys ??= KeyCommand.All.GetValueOrDefault(name);
        var onClient = ClientCommand.All.GetValueOrDefault(name);
        if (!KeyCommand.Fits(onKeys?.Arity ?? onClient?.Arity ?? throw ClientCommand.Unknown(arguments), arguments.Length))
            throw ReplyException.Arity(name);
        if (client.Account is null && name is not ("auth" or "hello" or "quit" or "reset"))
            throw ClientLogin.Missing;
        if (onKeys?.IsDeniedTo(client.Selection.Caller) == true || (name == "flushdb" && !client.Selection.Caller.MayWrite)
            || (name == "flushall" && !client.Account!.Grants.Any(grant => grant.MayWrite)))
            throw KeyCommand.Denied(client.Selection.Caller, name);
        if (client.OnlySubscribes
            && name is not ("subscribe" or "psubscribe" or "unsubscribe" or "punsubscribe" or "ping" or "quit" or "reset"))
            throw new ReplyException(
                $"ERR Can't execute '{name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        return (onKeys, onClient);
    }
}
