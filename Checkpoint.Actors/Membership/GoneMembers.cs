using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Event;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Which members were downed because a view left them out. Akka removes a downed member only when its failure detector calls it unreachable, 2 s
/// after its last heartbeat; so <see cref="MemberFailureDetector"/> asks here. Safe for any thread.
/// </summary>
internal sealed class GoneMembers
{
    /// <summary>More addresses than one process ever meets; the oldest ones are members no more.</summary>
    private const int AddressesMax = 1_024;

    /// <summary>Akka gives a failure detector the system's stream, not the system.</summary>
    private static readonly ConditionalWeakTable<EventStream, GoneMembers> OfStreams = [];

    private readonly ConcurrentDictionary<string, long> _addresses = new();
    private long _count;

    /// <summary>How many were downed so far.</summary>
    public long Count => Interlocked.Read(ref _count);

    public static GoneMembers Of(EventStream stream) => OfStreams.GetValue(stream, _ => new GoneMembers());

    /// <param name="address">As Akka writes it.</param>
    public void Add(string address)
    {
        var count = Interlocked.Increment(ref _count);
        _addresses[address] = count;
        if (_addresses.Count <= AddressesMax)
            return;
        foreach (var (old, _) in _addresses.Where(entry => entry.Value <= count - AddressesMax).ToList())
            _addresses.TryRemove(old, out _);
    }

    /// <param name="address">As Akka writes it.</param>
    /// <param name="since">A value of <see cref="Count"/>: a host that runs at the address since then is another one.</param>
    public bool Contains(string address, long since) => _addresses.TryGetValue(address, out var count) && count > since;
}
