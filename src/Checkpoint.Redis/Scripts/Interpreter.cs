using System.Runtime.ExceptionServices;
using KeraLua;

namespace Checkpoint.Redis;

/// <summary>
/// One Lua state, which runs scripts in sandbox.lua. Neither a Lua error nor an exception may cross a callback, so a callback only records
/// its failure, and the sandbox stops the script. Not thread-safe.
/// </summary>
internal sealed class Interpreter : IDisposable
{
    /// <summary>One instruction can copy megabytes, so their number alone does not bound the time.</summary>
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(5);

    /// <summary>Each key or element raises the limits by this much, so that a script can move a backlog and an endless loop still ends soon.</summary>
    private const int InstructionsPerItem = 250;

    /// <inheritdoc cref="InstructionsPerItem"/>
    private static readonly TimeSpan TimePerItem = TimeSpan.FromMicroseconds(50);

    /// <summary>That makes 20 s in all, so the commands that wait behind a script do not reach their usual timeout.</summary>
    private const int TimedItemsMax = 300_000;

    private readonly LuaMemory _memory;
    private readonly Lua _lua;
    private readonly LuaValues _values;
    private readonly CompiledScripts _compiled;
    private readonly int _instructionsMax;
    private readonly TimeProvider _clock;

    /// <summary>Lua has pointers to them.</summary>
    private readonly List<LuaFunction> _callbacks = [];

    private Func<byte[][], Reply>? _execute;
    private Func<Reply>? _admitLargeUnpack;
    private Action<string>? _onMissing;
    private ExceptionDispatchInfo? _failure;
    private ScriptUsage _usage = new();

    public Interpreter(long memoryMaxBytes, int instructionsMax, TimeProvider clock)
    {
        (_memory, _instructionsMax, _clock) = (new(memoryMaxBytes), instructionsMax, clock);
        _lua = new Lua(_memory.Allocator, 0);
        _values = new(_lua, _memory);
        _compiled = new(_lua, _memory);
        _lua.OpenLibs();
        LoadResource("sandbox.lua");
        LoadResource("library.lua");
        LoadResource("patterns.lua");
        LoadResource("bit.lua");
        PushCallback(() => Spend(_lua.ToNumber(1)));
        PushCallback(CallCommand);
        PushCallback(() => Script.HashOf(_values.Arguments()![0]));
        Action<double> spend = instructions => Spend(instructions);
        PushCallback(() => PatternSearch.Run(_values.StringAt(1), _values.StringAt(2), (int)_lua.ToNumber(3), _values.StringAt(4), spend));
        PushLibraries(spend);
        PushCallback(ReportMissing);
        PushCallback(() => _admitLargeUnpack!());
        _lua.PushLightUserData(0);
        Expect(_lua.PCall(_lua.GetTop() - 1, 1, 0)); // The function that runs a script stays at the bottom of the stack.
    }

    public string? SyntaxErrorOf(byte[] text)
    {
        var error = _lua.LoadBuffer(text, "@user_script", "t") == LuaStatus.OK ? null : _lua.ToBuffer(-1, callMetamethod: false).Text();
        _lua.Pop(1);
        Tidy();
        return error;
    }

    /// <param name="execute">Runs a command of the script.</param>
    /// <param name="admitLargeUnpack">Returns nil, or the text of the error that unpack raises.</param>
    /// <exception cref="LimitException">The interpreter cannot be used again.</exception>
    public Reply Run(Script script, ScriptInput input, Func<byte[][], Reply> execute, Func<Reply> admitLargeUnpack)
    {
        _execute = execute;
        _admitLargeUnpack = admitLargeUnpack;
        _onMissing = input.OnMissing;
        _usage = input.Usage;
        _memory.Usage = input.Usage;
        Spend(0);
        _lua.PushCopy(1);
        _compiled.Push(script);
        _lua.PushString(script.Hash);
        _values.Push(input.Keys.Select(key => new Reply.Bulk(key)));
        _values.Push(input.Arguments.Select(argument => new Reply.Bulk(argument)));
        _lua.PushInteger(input.Seed);
        _memory.Refuses = true;
        var status = _lua.PCall(5, 1, 0);
        _memory.Refuses = false;
        _execute = null;
        _admitLargeUnpack = null;
        _onMissing = null;
        if (_failure is { } failure)
            ResetAndThrow(failure);

        // The sandbox turns all other errors into replies.
        var reply = status == LuaStatus.OK ? _values.Pop(_usage) : throw _memory.Exceeded;
        Tidy();
        return reply;
    }

    public void Dispose()
    {
        _lua.Dispose();
        GC.KeepAlive(_memory);
    }

    /// <summary>The sandbox has stopped the script with a hook that fails each instruction. It sets its usual one with the next script.</summary>
    private void ResetAndThrow(ExceptionDispatchInfo failure)
    {
        _failure = null;
        _lua.SetHook(null, LuaHookMask.Disabled, 0);
        _lua.SetTop(1);
        Tidy();
        failure.Throw();
    }

    private void Tidy()
    {
        if (_memory.HasMuchGarbage)
            _lua.GarbageCollector(LuaGC.Collect, 0);
    }

    private Reply Spend(double instructions)
    {
        _usage.Instructions += instructions;
        _usage.BeganAt ??= _clock.GetTimestamp();
        if (_usage.Instructions > _instructionsMax + ((long)InstructionsPerItem * _usage.Items))
            throw new LimitException($"the script needs more than checkpoint.redis.script-instructions-max = {_instructionsMax}");
        var timeMax = TimeMax + (TimePerItem * Math.Min(_usage.Items, TimedItemsMax));
        if (_clock.GetElapsedTime(_usage.BeganAt.Value) > timeMax)
            throw new LimitException($"the script has run for {timeMax.TotalSeconds:0} s: {LimitException.SmallerSteps}");
        return Reply.Nil;
    }

    private Reply CallCommand() => _values.Arguments() switch
    {
        null => new Reply.Error("ERR Lua redis lib command arguments must be strings or integers"),
        [] => new Reply.Error("ERR Please specify at least one argument for this redis lib call"),
        var arguments => Execute(arguments),
    };

    /// <summary>A command such as KEYS can take long without an instruction, so the time is checked before each.</summary>
    private Reply Execute(byte[][] command)
    {
        Spend(0);
        return _execute!(command);
    }

    private Reply ReportMissing()
    {
        _onMissing!(_values.Arguments()![0].Quoted());
        return Reply.Nil;
    }

    /// <summary>Pushes a table that has a table of functions for each library that is written in C#.</summary>
    private void PushLibraries(Action<double> spend)
    {
        _lua.NewTable();
        Add("cjson", "encode", _ => _values.Push(new JsonEncoder(_lua, _values, _memory, spend).Encode().Span));
        Add("cjson", "decode", _ => new JsonDecoder(_lua, _values, spend).Decode());
        Add("cmsgpack", "pack", call => new MessagePackEncoder(call).Pack());
        Add("cmsgpack", "unpack", call => new MessagePackDecoder(call).Unpack());
        Add("cmsgpack", "unpack_one", call => new MessagePackDecoder(call).UnpackOne());
        Add("cmsgpack", "unpack_limit", call => new MessagePackDecoder(call).UnpackLimit());
        Add("struct", "pack", call => new StructEncoder(call).Pack());
        Add("struct", "size", call => new StructEncoder(call).Size());
        Add("struct", "unpack", call => new StructDecoder(call).Unpack());

        void Add(string library, string name, Action<LibraryCall> pushResults)
        {
            _lua.GetSubTable(-1, library);
            PushCallback(() => CallLibrary(new(name, _lua, _values, _memory, spend), pushResults));
            _lua.SetField(-2, name);
            _lua.Pop(1);
        }
    }

    /// <summary>In Lua the function returns false and then its results, or the text of an error.</summary>
    private Reply CallLibrary(LibraryCall call, Action<LibraryCall> pushResults)
    {
        try
        {
            pushResults(call);
            call.ReserveStack();
            _lua.PushBoolean(false);
            _lua.Insert(call.ArgumentCount + 1);
            return new Reply.Several([]);
        }
        catch (LibraryException malformed)
        {
            _lua.SetTop(call.ArgumentCount);
            return malformed.Message;
        }
    }

    /// <summary>In Lua the function returns nothing once any callback has failed.</summary>
    private void PushCallback(Func<Reply> body)
    {
        _callbacks.Add(_ =>
        {
            _memory.Refuses = false;
            var arguments = _lua.GetTop();
            try
            {
                if (_failure is null)
                    _values.Push(body());
            }
            catch (Exception failure)
            {
                _failure = ExceptionDispatchInfo.Capture(failure);
            }

            _memory.Refuses = true;
            return _failure is null ? _lua.GetTop() - arguments : 0;
        });
        _lua.PushCFunction(_callbacks[^1]);
    }

    private void LoadResource(string name)
    {
        using var reader = new BinaryReader(typeof(Interpreter).Assembly.GetManifestResourceStream(name)!);
        Expect(_lua.LoadBuffer(reader.ReadBytes((int)reader.BaseStream.Length), $"@{name}", "t"));
    }

    private void Expect(LuaStatus status)
    {
        if (status != LuaStatus.OK)
            throw new InvalidOperationException($"the Lua sandbox cannot be set up: {_lua.ToString(-1, callMetamethod: false)}");
    }
}
