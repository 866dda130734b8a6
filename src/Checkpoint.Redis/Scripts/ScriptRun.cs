namespace Checkpoint.Redis;

/// <summary>Runs one script, and decides whether its unpack may return 8,000 values or more, which that of Redis may not.</summary>
/// <remarks>
/// Scripts rely on both answers. Some unpack far more values. Dramatiq's doubles a table until unpack fails, and so exceeds a limit
/// that no script can catch. Such a script is run again with the limit of Redis, unless it has called a command.
/// </remarks>
/// <param name="execute">Runs a command of the script.</param>
internal sealed class ScriptRun(Script script, ScriptInput input, Func<byte[][], Reply> execute)
{
    private bool _hasCalledCommand;
    private bool _hasUnpackedMany;

    public Reply On(InterpreterPool interpreters)
    {
        var instructionsBefore = input.Usage.Instructions;
        try
        {
            return interpreters.Use(Run);
        }
        catch (LimitException) when (_hasUnpackedMany && !_hasCalledCommand)
        {
            input.Usage.LimitsUnpack = true;
            input.Usage.Instructions = instructionsBefore;
            input.Usage.BeganAt = null;
            return interpreters.Use(Run);
        }
    }

    private Reply Run(Interpreter interpreter) => interpreter.Run(script, input, Execute, AdmitLargeUnpack);

    private Reply Execute(byte[][] command)
    {
        _hasCalledCommand = true;
        return execute(command);
    }

    private Reply AdmitLargeUnpack()
    {
        if (input.Usage.LimitsUnpack)
            return "too many results to unpack";
        _hasUnpackedMany = true;
        return Reply.Nil;
    }
}
