namespace Checkpoint.Redis;

/// <summary>One connection's MULTI, WATCH and EXEC. Not thread-safe.</summary>
/// <param name="maxBytes">Of the queued commands and watched keys together.</param>
internal sealed class Multi(Client client, int maxBytes)
{
    private List<(KeyCommand Command, byte[][] Arguments)>? _queued;
    private List<(byte[] Key, SectionPosition? Position)> _watched = [];
    private readonly HashSet<CheckpointName> _watchedDatabases = [];
    private long _arguments;
    private bool _hasFailed;
    private bool _hasFailedWatch;

    public bool IsOpen => _queued is not null;

    /// <summary>The queued commands; -1 outside a transaction.</summary>
    public int Count => _queued?.Count ?? -1;

    public long Bytes { get; private set; }

    /// <summary>One run of an EXEC.</summary>
    public static Reply Run(
        Keyspace keys,
        List<(byte[] Key, SectionPosition? Position)> watched,
        List<(KeyCommand Command, byte[][] Arguments)> queued,
        Caller caller)
    {
        // All watched keys are read, so that one lookup suffices.
        var written = watched.FindAll(one => keys.IsWrittenSince(one.Key, one.Position));
        if (written.Count > 0)
            return Reply.NilList;
        return new Reply.List(queued.ConvertAll(one => one.Command.Run(new(keys, one.Arguments, caller))));
    }

    public Reply Begin()
    {
        if (IsOpen)
            return new Reply.Error("ERR MULTI calls can not be nested");
        (_queued, _hasFailed) = ([], false);
        return Reply.Ok;
    }

    public Reply Queue(KeyCommand command, byte[][] arguments)
    {
        Charge(arguments);
        _queued!.Add((command, arguments));
        return new Reply.Status("QUEUED");
    }

    /// <summary>A command was refused, so an open transaction must not run without it.</summary>
    public void Fail() => _hasFailed = true;

    public Reply Discard() => IsOpen ? Reset() : new Reply.Error("ERR DISCARD without MULTI");

    public Reply Reset()
    {
        _queued = null;
        _watched = [];
        _watchedDatabases.Clear();
        _hasFailedWatch = false;
        _arguments = 0;
        Bytes = 0;
        return Reply.Ok;
    }

    public async Task<Reply> WatchAsync(byte[][] arguments)
    {
        if (IsOpen)
            return new Reply.Error("ERR WATCH inside MULTI is not allowed");

        // A client may have pipelined its EXEC, so a WATCH that fails must abort it.
        var hadFailed = _hasFailedWatch;
        _hasFailedWatch = true;
        Charge(arguments);
        List<(byte[], SectionPosition?)> found = [];
        var reply = await client.Runner.RunAsync(Effect.Reads, keys =>
        {
            found = [.. arguments.Skip(1).Select(key => (key, keys.PositionOf(key)))];
            return Reply.Ok;
        });
        _watched.AddRange(found);
        _watchedDatabases.Add(client.Selection.Grant!.Checkpoint);
        _hasFailedWatch = hadFailed || reply is Reply.Error;
        return reply;
    }

    public async Task<Reply> ExecuteAsync()
    {
        if (_queued is not { } queued)
            return new Reply.Error("ERR EXEC without MULTI");
        var watchesAnother = _watchedDatabases.Any(database => !database.Equals(client.Selection.Grant!.Checkpoint));
        var (watched, caller, hasFailed) = (_watched, client.Selection.Caller, _hasFailed || _hasFailedWatch);
        Reset();
        if (hasFailed)
            return new Reply.Error("EXECABORT Transaction discarded because of previous errors.");

        // Nil would tell the client to try again, which could never succeed.
        if (watchesAnother)
            throw ReplyException.Refusal("EXEC has discarded the transaction, because keys of another database are watched");
        return await client.Runner.RunAsync(
            queued.Select(one => one.Command.Effect).DefaultIfEmpty().Max(),
            keys => Run(keys, watched, queued, caller));
    }

    private void Charge(byte[][] arguments)
    {
        var count = _arguments + arguments.Length;
        var bytes = Bytes + RequestParser.BytesOf(arguments);
        var overhead = count * RequestParser.ArgumentOverhead;
        if (Math.Max(overhead, bytes - overhead) > maxBytes)
            throw ReplyException.TooLarge(
                $"a transaction may have checkpoint.redis.request-max = {maxBytes} bytes, and {maxBytes / RequestParser.ArgumentOverhead} arguments");
        _arguments = count;
        Bytes = bytes;
    }
}
