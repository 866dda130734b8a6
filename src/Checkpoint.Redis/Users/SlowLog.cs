namespace Checkpoint.Redis;

/// <summary>One user's latest slow commands on this host, with the defaults of Redis. Thread-safe.</summary>
internal sealed class SlowLog
{
    public const int EntriesMax = 128;

    public static readonly TimeSpan Threshold = TimeSpan.FromMilliseconds(10);

    private const int ArgumentsMax = 32;

    private readonly Queue<Reply> _entries = new();
    private long _nextId;

    public int Count => _entries.Count;

    public void Add(DateTimeOffset at, TimeSpan duration, byte[][] arguments, string address, string clientName)
    {
        var shown = arguments.Length <= ArgumentsMax ? arguments.Length : ArgumentsMax - 1;
        var texts = arguments.Take(shown).Select(Shortened).ToList();
        if (shown < arguments.Length)
            texts.Add($"... ({arguments.Length - shown} more arguments)");
        lock (_entries)
        {
            if (_entries.Count == EntriesMax)
                _entries.Dequeue();
            _entries.Enqueue(new Reply.List([_nextId, at.ToUnixTimeSeconds(), (long)duration.TotalMicroseconds, new Reply.List(texts), address, clientName]));
            _nextId++;
        }
    }

    /// <summary>SLOWLOG GET [count], the newest first.</summary>
    public Reply Get(byte[][] arguments)
    {
        const string BadCount = "ERR count should be greater than or equal to -1";
        if (arguments.Length > 3)
            throw ReplyException.Arity("slowlog|get");
        var count = arguments.Length == 3 ? arguments[2].Integer(BadCount) : 10;
        if (count < -1)
            throw new ReplyException(BadCount);
        lock (_entries)
            return new Reply.List([.. _entries.Reverse().Take(count == -1 ? EntriesMax : int.CreateSaturating(count))]);
    }

    public Reply Reset()
    {
        lock (_entries)
            _entries.Clear();
        return Reply.Ok;
    }

    private static Reply Shortened(byte[] argument) => argument.Length <= Argument.QuotedMax
        ? argument.Text()
        : $"{argument.Quoted()}... ({argument.Length - Argument.QuotedMax} more bytes)";
}
