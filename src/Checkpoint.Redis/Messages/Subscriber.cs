using System.Text;

namespace Checkpoint.Redis;

/// <summary>One connection's channels and patterns, and the way of a message to it. Thread-safe.</summary>
/// <param name="drop">Closes the connection, for this reason.</param>
internal sealed class Subscriber(ReplySender sender, BufferShare buffers, Action<string> drop)
{
    /// <summary>Each message is matched against each of them.</summary>
    public const int PatternsMax = 128;

    /// <summary>It is held while a confirmation or a message is written, so that no message comes before the one or after the other.</summary>
    private readonly Lock _gate = new();

    private readonly HashSet<string> _channels = [];
    private readonly Dictionary<string, byte[]> _patterns = [];

    public int ChannelCount => _channels.Count;

    public int PatternCount => _patterns.Count;

    public bool IsEmpty => Count == 0;

    /// <summary>What its subscriptions take of the host's memory.</summary>
    public long Bytes { get; private set; }

    /// <summary>It gets no further message, because it may have missed one.</summary>
    public bool IsDropped { get; private set; }

    private int Count => ChannelCount + PatternCount;

    public static long BytesOf(string name) => 64 + (sizeof(char) * name.Length);

    public List<string> Names(bool isPattern)
    {
        lock (_gate)
            return isPattern ? [.. _patterns.Keys] : [.. _channels];
    }

    /// <summary>Writes the confirmations itself.</summary>
    /// <param name="command">SUBSCRIBE or PSUBSCRIBE, in lower case.</param>
    public void Add(string command, List<string> names, bool isPattern)
    {
        lock (_gate)
        {
            if (isPattern && _patterns.Keys.Union(names).Count() > PatternsMax)
                throw new ReplyException($"ERR a connection may have {PatternsMax} patterns");
            foreach (var name in names)
            {
                var isNew = isPattern ? _patterns.TryAdd(name, Encoding.Latin1.GetBytes(name)) : _channels.Add(name);
                Bytes += isNew ? BytesOf(name) : 0;
                sender.Write(new Reply.Push([command, name, Count]));
            }
        }
    }

    /// <param name="arguments">UNSUBSCRIBE or PUNSUBSCRIBE. Without names, it removes all of that kind.</param>
    public Reply Remove(byte[][] arguments, bool isPattern)
    {
        lock (_gate)
        {
            var command = arguments[0].Keyword();
            var names = arguments.Length > 1 ? [.. arguments.Skip(1).Select(Argument.Text)] : Names(isPattern);
            if (names.Count == 0)
                return new Reply.Push([command, Reply.Nil, Count]);
            return new Reply.Several(names.ConvertAll(name =>
            {
                var wasThere = isPattern ? _patterns.Remove(name) : _channels.Remove(name);
                Bytes -= wasThere ? BytesOf(name) : 0;
                return new Reply.Push([command, name, Count]);
            }));
        }
    }

    /// <summary>How often it would get a message to this channel.</summary>
    public int CountMatches(string channel)
    {
        lock (_gate)
            return (_channels.Contains(channel) ? 1 : 0) + PatternsFor(channel).Count;
    }

    /// <summary>Call <see cref="Flush"/> after the last message. If the buffers are full, it waits, or drops a subscriber that is behind.</summary>
    public async ValueTask DeliverAsync(string channel, ReadOnlyMemory<byte> payload)
    {
        var bytes = CountMatches(channel) * (long)(channel.Length + payload.Length + Reply.HeadBytes);
        if (bytes == 0 || IsDropped)
            return;
        var hasRoom = buffers.TryReserve(0, bytes);
        if (!hasRoom && buffers.UnsentBytes <= BufferBudget.FreeBytes)
            hasRoom = await buffers.ReserveAsync(0, bytes, CancellationToken.None);
        if (!hasRoom)
        {
            Drop("it has left messages unread while the host's buffers are full");
            return;
        }

        Write(channel, payload);
        buffers.AddReserved(-bytes);
    }

    /// <summary>For a short message, which needs no room.</summary>
    public void Write(string channel, ReadOnlyMemory<byte> payload) => Send(() =>
    {
        if (_channels.Contains(channel))
            sender.Write(new Reply.Push(["message", channel, new Reply.Bulk(payload)]));
        foreach (var pattern in PatternsFor(channel))
            sender.Write(new Reply.Push(["pmessage", pattern, channel, new Reply.Bulk(payload)]));
    });

    public void Flush() => Send(sender.Flush);

    public void Drop(string why)
    {
        var wasDropped = IsDropped;
        IsDropped = true;
        if (!wasDropped && !buffers.IsClosed)
            drop(why);
    }

    private void Send(Action write)
    {
        try
        {
            lock (_gate)
                if (!IsDropped)
                    write();
        }
        catch (DropException limit)
        {
            Drop(limit.Message);
        }
    }

    private List<string> PatternsFor(string channel)
    {
        if (_patterns.Count == 0)
            return [];
        var bytes = Encoding.Latin1.GetBytes(channel);
        try
        {
            return [.. _patterns.Where(pattern => Glob.Matches(pattern.Value, bytes)).Select(pattern => pattern.Key)];
        }
        catch (ReplyException)
        {
            Drop("one of its patterns needs too much backtracking");
            return [];
        }
    }
}
