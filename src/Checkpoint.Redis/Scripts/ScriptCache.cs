namespace Checkpoint.Redis;

/// <summary>
/// One user's scripts on this host. When it is full, scripts that no client has named by their hash make room first, and among equals the one
/// that was used longest ago. Clients load a script again after NOSCRIPT. Thread-safe.
/// </summary>
internal sealed class ScriptCache(InterpreterPool interpreters)
{
    private const int CountMax = 1000;
    private const int MaxBytes = 4 << 20;

    /// <summary>Some libraries send EVAL before their first EVALSHA, so such scripts need room too.</summary>
    private const int EvaluatedKept = 100;

    private readonly Dictionary<string, Entry> _entries = [];
    private long _uses;

    /// <summary>How a client has used a script.</summary>
    public enum Usage
    {
        /// <summary>With EVAL, which does not depend on the cache.</summary>
        Evaluated,

        /// <summary>With SCRIPT LOAD or EVALSHA.</summary>
        Named,
    }

    public InterpreterPool Interpreters => interpreters;

    public bool Contains(byte[] hash)
    {
        lock (_entries)
            return _entries.ContainsKey(hash.Keyword());
    }

    public Script Find(byte[] hash) =>
        Use(hash.Keyword(), Usage.Named) ?? throw new ReplyException("NOSCRIPT No matching script. Please use EVAL.");

    public Script Load(byte[] text, Usage usage)
    {
        if (text.Length > Script.MaxBytes)
            throw ReplyException.TooLarge($"a script may have {Script.MaxBytes} bytes, and this one has {text.Length}");
        if (text.StartsWith("#!"u8))
            throw ReplyException.Refusal("Error compiling script (new function): a script cannot begin with #!");
        var hash = Script.HashOf(text);
        if (Use(hash, usage) is { } known)
            return known;

        var translated = LuaSource.Translate(text);
        if (interpreters.Use(lua => lua.SyntaxErrorOf(translated)) is { } error)
            throw new ReplyException($"ERR Error compiling script (new function): {error}");
        var script = Script.Of(hash, translated);
        Add(script, usage);
        return script;
    }

    public void Clear()
    {
        lock (_entries)
            _entries.Clear();
    }

    private Script? Use(string hash, Usage usage)
    {
        lock (_entries)
        {
            if (!_entries.TryGetValue(hash, out var entry))
                return null;
            _uses++;
            _entries[hash] = new(entry.Script, usage == Usage.Named ? usage : entry.Usage, _uses);
            return entry.Script;
        }
    }

    private void Add(Script script, Usage usage)
    {
        lock (_entries)
        {
            while (_entries.Count >= CountMax || _entries.Values.Sum(entry => entry.Script.Source.Length) + script.Source.Length > MaxBytes)
                RemoveOne();
            _uses++;
            _entries[script.Hash] = new(script, usage, _uses);
        }
    }

    private void RemoveOne()
    {
        var evaluated = _entries.Values.Where(entry => entry.Usage == Usage.Evaluated).ToList();
        IEnumerable<Entry> candidates = evaluated.Count > EvaluatedKept ? evaluated : _entries.Values;
        _entries.Remove(candidates.MinBy(entry => entry.LastUse).Script.Hash);
    }

    private readonly record struct Entry(Script Script, Usage Usage, long LastUse);
}
