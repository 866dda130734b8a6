namespace Checkpoint.Host.Relay;

/// <summary>
/// R3 for libraries that do not name their previous session: the sessions whose end the hosts have not confirmed yet. A process gets no
/// new session while it has one here. Processes of another PID namespace all have the id 0, and wait for each other. Thread-safe.
/// </summary>
internal sealed class OldSessions(TimeProvider clock)
{
    /// <summary>The owner of the sessions of the relay's previous run.</summary>
    public const int AnyProcess = -1;

    private readonly Dictionary<ulong, int> _owners = [];

    public ulong[] Keys
    {
        get
        {
            lock (_owners)
                return _owners.Count == 0 ? [] : [.. _owners.Keys];
        }
    }

    public void Add(ulong key, int process)
    {
        lock (_owners)
            _owners[key] = process;
    }

    public void Confirm(ulong key)
    {
        lock (_owners)
            if (_owners.Remove(key, out var process) && !_owners.ContainsValue(process))
                Monitor.PulseAll(_owners);
    }

    /// <returns>False if the process still has an old session when the time is over.</returns>
    public bool Wait(int process, TimeSpan limit)
    {
        var began = clock.GetTimestamp();
        lock (_owners)
        {
            while (_owners.ContainsValue(process) || _owners.ContainsValue(AnyProcess))
                if (limit - clock.GetElapsedTime(began) is not { Ticks: > 0 } left || !Monitor.Wait(_owners, left))
                    return false;
            return true;
        }
    }
}
