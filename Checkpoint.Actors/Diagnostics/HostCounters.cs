using System.Collections.Concurrent;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Diagnostics;

/// <summary>What a host counts for its operator as it goes. Any thread may count and read.</summary>
public sealed class HostCounters
{
    private int _clients;
    private int _entities;
    private volatile IReadOnlyList<SessionProtocol.MissingRow> _missing = [];
    private volatile SessionProtocol.Loss? _lastLoss;

    public CallTimes Calls { get; } = new();

    /// <summary>From the arrival of a Redis command to its reply, by user.</summary>
    public ConcurrentDictionary<string, Durations> RedisCommands { get; } = new();

    /// <summary>From rows that an entity gives to the journal until it is told that they are there.</summary>
    public Durations JournalWrites { get; } = new();

    /// <summary>How often this host has found replicas with different content after the same update.</summary>
    public Func<long> ReplicaDifferences { get; init; } = () => 0;

    /// <summary>Bytes of native memory that hold content.</summary>
    public Func<long> ContentBytes { get; init; } = () => 0;

    public GcPauses Pauses { get; init; } = new(() => TimeSpan.Zero);

    /// <summary>Why the journal last failed an entity or a health check; null if a write has worked since.</summary>
    public string? JournalFailure { get; set; }

    /// <summary>The wall time from which this host has held every checkpoint.</summary>
    public long ReadySince { get; set; } = AisTime.End;

    /// <summary>Programs that have a session here.</summary>
    public int Clients
    {
        get => Volatile.Read(ref _clients);
        set => Volatile.Write(ref _clients, value);
    }

    /// <summary><see cref="Clients"/> without the sessions of the host's own Redis server.</summary>
    public int Programs { get; set; }

    /// <summary>The alarm of <c>sessions-max</c>, or null.</summary>
    public Func<Alarm?> SessionsAlarm { get; set; } = () => null;

    /// <summary>The relays that are connected to this host.</summary>
    public IReadOnlyList<SessionProtocol.RelayRow> Relays { get; set; } = [];

    /// <summary>Entities that run here.</summary>
    public int Entities
    {
        get => Volatile.Read(ref _entities);
        set => Volatile.Write(ref _entities, value);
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
