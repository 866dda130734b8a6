using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Diagnostics;

/// <summary>What a host counts for its operator as it goes. Any thread may count and read.</summary>
public sealed class HostCounters
{
    private int _clients;
    private volatile IReadOnlyList<SessionProtocol.MissingRow> _missing = [];
    private volatile SessionProtocol.Loss? _lastLoss;

    public CallTimes Calls { get; } = new();

    /// <summary>From rows that an entity gives to the journal until it is told that they are there.</summary>
    public Durations JournalWrites { get; } = new();

    /// <summary>Programs that have a session here.</summary>
    public int Clients
    {
        get => Volatile.Read(ref _clients);
        set => Volatile.Write(ref _clients, value);
    }

    /// <summary>Hosts that were there, as <c>status</c> shows them.</summary>
    public IReadOnlyList<SessionProtocol.MissingRow> Missing
    {
        get => _missing;
        set => _missing = value;
    }

    /// <summary>See <see cref="SessionProtocol.NodeLoss"/>.</summary>
    public SessionProtocol.Loss? LastLoss
    {
        get => _lastLoss;
        set => _lastLoss = value;
    }
}
