namespace Checkpoint.Redis;

internal static class ScriptCommands
{
    public static KeyCommand[] All =>
    [
        new("eval", -3, Effect.Script, Evaluate),
        new("evalsha", -3, Effect.Script, call => Run(call, call.Caller.Scripts.Find)),
        new("eval_ro", -3, Effect.Script, call => Evaluate(call with { IsReadOnly = true })),
        new("evalsha_ro", -3, Effect.Script, call => Run(call with { IsReadOnly = true }, call.Caller.Scripts.Find)),
        new("script|load", 3, Effect.Script, call => call.Caller.Scripts.Load(call[2], ScriptCache.Usage.Named).Hash),
        new("script|exists", -3, Effect.Script, Exists),
        new("script|flush", -2, Effect.Script, Flush),
    ];

    public static Reply Evaluate(Call call) => Run(call, text => call.Caller.Scripts.Load(text, ScriptCache.Usage.Evaluated));

    /// <param name="find">Makes the script of the command's first argument.</param>
    public static Reply Run(Call call, Func<byte[], Script> find)
    {
        var keys = call[2].Integer() switch
        {
            < 0 => throw new ReplyException("ERR Number of keys can't be negative"),
            var count when count > call.Count - 3 => throw new ReplyException("ERR Number of keys can't be greater than number of args"),
            var count => (int)count,
        };
        var script = find(call[1]);
        var current = call.Keys.Current;
        current.Scripts ??= new();
        var input = new ScriptInput(call.Arguments[3..(3 + keys)], call.Arguments[(3 + keys)..], current.Random.Next(), current.Scripts)
        {
            OnMissing = name => current.OnError(call[0].Keyword(), new($"ERR scripts have no {name}", ErrorKind.Refusal)),
        };
        var run = new ScriptRun(script, input, arguments => Execute(call with { Arguments = arguments, IsInScript = true }));
        return run.On(call.Caller.Scripts.Interpreters);
    }

    public static Reply Exists(Call call) =>
        new Reply.List([.. call.Arguments.Skip(2).Select(hash => new Reply.Number(call.Caller.Scripts.Contains(hash) ? 1 : 0))]);

    public static Reply Flush(Call call)
    {
        if (call.Count > 3 || (call.Count == 3 && call[2].Keyword() is not ("sync" or "async")))
            throw new ReplyException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        call.Caller.Scripts.Clear();
        return Reply.Ok;
    }

    private static Reply Execute(Call call)
    {
        var run = call.Keys.Current;
        var command = KeyCommand.Find(call[0]);
        if (command is null && call.Count > 1)
            command = KeyCommand.All.GetValueOrDefault($"{call[0].Keyword()}|{call[1].Keyword()}");
        if (command is null)
            return run.OnError(call[0].Keyword(), new($"ERR Unknown Redis command called from script: '{call[0].Quoted()}'", ErrorKind.UnknownCommand));
        if (!KeyCommand.Fits(command.Arity, call.Count))
            return new Reply.Error("ERR Wrong number of args calling Redis command from script");
        if (command.Effect == Effect.Script)
            return new Reply.Error("ERR This Redis command is not allowed from script");

        if (call.IsReadOnly && command.Effect != Effect.Reads)
            return new Reply.Error("ERR Write commands are not allowed from read-only scripts.");
        var keysBefore = call.Keys.Count;
        var reply = command.Run(call);
        run.Scripts!.Keys += call.Keys.Count - keysBefore;
        run.Scripts.OnReply(reply, call.Keys.MaxBytes);
        return reply;
    }
}
