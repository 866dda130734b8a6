namespace Checkpoint.Redis;

/// <summary>
/// Counts the connections that have logged in. The last tenth of the limit is divided among the users, so that none can take all.
/// Thread-safe.
/// </summary>
internal sealed class UserConnections(int max)
{
    private const int ReserveDivisor = 10;

    private readonly Dictionary<string, int> _counts = [];
    private int _all;

    /// <summary>The user who holds most, or null.</summary>
    public string? Largest
    {
        get
        {
            lock (_counts)
                return _all == 0 ? null : _counts.MaxBy(pair => pair.Value).Key;
        }
    }

    public int Of(string user)
    {
        lock (_counts)
            return _counts.GetValueOrDefault(user);
    }

    /// <param name="users">How many the file has.</param>
    public bool TryAdd(string user, int users)
    {
        var reserve = Math.Max(1, max / ReserveDivisor);
        lock (_counts)
        {
            var own = _counts.GetValueOrDefault(user);
            if (users > 1 && _all >= max - reserve && own >= Math.Max(1, reserve / (users - 1)))
                return false;
            _counts[user] = own + 1;
            _all++;
            return true;
        }
    }

    public void Remove(string user)
    {
        lock (_counts)
        {
            _counts[user]--;
            _all--;
        }
    }
}
