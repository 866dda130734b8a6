using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// Shares out a limit on clients, so that a program that leaks them locks out neither other programs nor the operator. Thread-safe.
/// <code>
///   up to 3/4 of the limit   any client
///   up to 7/8                not a process that has its share already
///   up to the limit          nor a client of a relay
///   16 more                  only the command line, which all other rules spare
/// </code>
/// </summary>
/// <param name="key">The configuration key of the limit.</param>
internal sealed class ClientPlaces(string key, int limit)
{
    public const int CommandPlaces = 16;

    private const int ShareMin = 8;

    private readonly Lock _gate = new();
    private readonly Dictionary<object, Holder> _clients = [];
    private readonly Dictionary<object, Holder> _processes = [];
    private volatile Alarm? _alarm;

    /// <summary>The alarm ends at this count, well below that of the refusal, so that clients that come and go do not end it.</summary>
    private int _calmCount;

    /// <summary>Set from a refusal until a sixteenth of the places has been given back.</summary>
    public Alarm? Alarm => _alarm;

    public int Count
    {
        get
        {
            lock (_gate)
                return _clients.Count;
        }
    }

    /// <param name="client">What <see cref="Release"/> will be given.</param>
    /// <param name="origin">Where it connects from, in words.</param>
    /// <param name="process">Equal for the clients of one process. If that is unknown, their name and origin tell them apart.</param>
    /// <returns>Why it gets no place, or null.</returns>
    public string? Take(object client, Hello hello, string origin, object? process = null)
    {
        var name = $"{hello.ClientName} ({(hello.Relay is { } relay ? $"at the relay {relay.Name}" : origin)})";
        process ??= name;
        lock (_gate)
        {
            var holder = _processes.GetValueOrDefault(process) ?? new(process, name);
            if (RuleAgainst(hello, holder) is { } rule)
                return Refuse(rule);
            holder.Count++;
            _processes[process] = holder;
            _clients.Add(client, holder);
            return null;
        }
    }

    /// <summary>Does nothing for a client that has no place.</summary>
    public void Release(object client)
    {
        lock (_gate)
        {
            if (!_clients.Remove(client, out var holder))
                return;
            if (--holder.Count == 0)
                _processes.Remove(holder.Process);
            if (_clients.Count <= _calmCount)
                _alarm = null;
        }
    }

    private string? RuleAgainst(Hello hello, Holder holder)
    {
        var count = _clients.Count;
        var share = Math.Max(ShareMin, limit / 16);
        if (hello.IsCommandLine)
            return count >= limit + CommandPlaces ? $"at most {key} {limit}, and {CommandPlaces} more for commands" : null;
        if (count >= limit)
            return $"at most {key} {limit}";
        if (count >= limit - (limit / 8) && hello.Relay is not null)
            return $"and the last eighth of {key} {limit} is not for relays";
        if (count >= limit - (limit / 4) && holder.Count >= share)
            return $"and the last quarter of {key} {limit} is for processes with fewer than {share}";
        return null;
    }

    private string Refuse(string rule)
    {
        var reason = $"{_clients.Count} clients, {rule}";
        if (_processes.Values.MaxBy(holder => holder.Count) is { } largest)
            reason += $"; {largest.Name} has the most, {largest.Count}";
        _calmCount = _clients.Count - Math.Max(1, limit / 16);
        _alarm = new(
            Alarm.ClientsRefused,
            $"new clients are refused: {reason}",
            $"if that program leaks clients, restart it, and have it finalize or dispose of each one. Otherwise raise {key}",
            []);
        return reason;
    }

    private sealed class Holder(object process, string name)
    {
        public object Process => process;

        public string Name => name;

        public int Count { get; set; }
    }
}
