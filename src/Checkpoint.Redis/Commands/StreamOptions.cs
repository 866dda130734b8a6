namespace Checkpoint.Redis;

/// <summary>The options of XADD and XTRIM.</summary>
internal sealed class StreamOptions
{
    /// <summary>With "~", entries go in multiples of this, as small ones do in Redis. Most additions then change only one leaf.</summary>
    private const int TrimStep = 100;

    private const int DefaultLimit = 100 * TrimStep;

    private long? _maxLength;
    private StreamId? _minId;
    private long? _limit;
    private bool _isApproximate;

    /// <summary>Reads the arguments behind the key, up to the first that is no option.</summary>
    public StreamOptions(byte[][] arguments, bool isAdd)
    {
        int taken;
        do
        {
            taken = End < arguments.Length ? Read(arguments.AsSpan(End), isAdd) : 0;
            End += taken;
        }
        while (taken > 0);
    }

    /// <summary>The index of the first argument that is no option.</summary>
    public int End { get; } = 2;

    public bool MayCreate { get; private set; } = true;

    private bool Trims => _maxLength is not null || _minId is not null;

    /// <summary>Redis checks how the options fit together only after it has read the id.</summary>
    public void Check(bool mustTrim)
    {
        if (_limit > 0 && !Trims)
            throw new ReplyException("ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
        if (mustTrim && !Trims)
            throw new ReplyException("ERR syntax error, XTRIM must be called with a trimming strategy");
        if (_limit is not null && !_isApproximate)
            throw new ReplyException("ERR syntax error, LIMIT cannot be used without the special ~ option");
    }

    /// <summary>With "~" it stops well before the limit of a command, or an XADD behind long entries would be refused for ever.</summary>
    /// <returns>The number of entries that it has removed.</returns>
    public int Trim(StreamEntries stream, Keyspace keys) => stream.RemoveFirst(ExcessOf(stream), _isApproximate ? keys.MaxBytes / 8 : long.MaxValue);

    /// <summary>How many of the first entries have to go.</summary>
    private int ExcessOf(StreamEntries stream)
    {
        var excess = _minId is { } id ? stream.CountBefore(id) : (int)Math.Max(0, stream.Count - (_maxLength ?? stream.Count));
        if (!_isApproximate)
            return excess;
        var allowed = _limit == 0 ? excess : (int)Math.Min(excess, _limit ?? DefaultLimit);
        return allowed == stream.Count ? allowed : allowed - (allowed % TrimStep);
    }

    /// <returns>How many arguments the first option has taken; 0 if there is none.</returns>
    private int Read(ReadOnlySpan<byte[]> rest, bool isAdd)
    {
        switch (rest[0].Keyword())
        {
            case "nomkstream" when isAdd:
                MayCreate = false;
                return 1;
            case "limit" when rest.Length > 1:
                _limit = NotNegative(rest[1], "LIMIT");
                return 2;
            case "maxlen" or "minid" when rest.Length > 1:
                return ReadThreshold(rest);
            default:
                return 0;
        }
    }

    private int ReadThreshold(ReadOnlySpan<byte[]> rest)
    {
        if (Trims)
            throw new ReplyException("ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
        _isApproximate = rest is [_, [(byte)'~'], _, ..];
        var length = _isApproximate || rest is [_, [(byte)'='], _, ..] ? 3 : 2;
        if (rest[0].Keyword() == "maxlen")
            _maxLength = NotNegative(rest[length - 1], "MAXLEN");
        else
            _minId = StreamCommands.IdOf(rest[length - 1]);
        return length;
    }

    private static long NotNegative(byte[] argument, string option) =>
        argument.Integer() is >= 0 and var number ? number : throw new ReplyException($"ERR The {option} argument must be >= 0.");
}
