namespace Checkpoint.Redis;

/// <summary>One user's scripts on this host. The oldest make room; clients load them again after NOSCRIPT. Thread-safe.</summary>
internal sealed class ScriptCache(InterpreterPool interpreters)
{
    private const int CountMax = 1000;
    private const int MaxBytes = 4 << 20;

    private readonly OrderedDictionary<string, Script> _scripts = [];

    public InterpreterPool Interpreters => interpreters;

    public bool Contains(byte[] hash) => TryFind(hash.Keyword()) is not null;

    public Script Find(byte[] hash) => TryFind(hash.Keyword()) ?? throw new ReplyException("NOSCRIPT No matching script. Please use EVAL.");

    public Script Load(byte[] text)
    {
        if (text.Length > Script.MaxBytes)
            throw new ReplyException($"ERR a script may have {Script.MaxBytes} bytes, and this one has {text.Length}");
        if (TryFind(Script.HashOf(text)) is { } known)
            return known;
        if (interpreters.Use(lua => lua.SyntaxErrorOf(text)) is { } error)
            throw new ReplyException($"ERR Error compiling script (new function): {error}");
        var script = Script.Of(text);
        lock (_scripts)
        {
            _scripts[script.Hash] = script;
            while (_scripts.Count > CountMax || _scripts.Values.Sum(kept => kept.Source.Length) > MaxBytes)
                _scripts.RemoveAt(0);
        }

        return script;
    }

    public void Clear()
    {
        lock (_scripts)
            _scripts.Clear();
    }

    private Script? TryFind(string hash)
    {
        lock (_scripts)
            return _scripts.GetValueOrDefault(hash);
    }
}
