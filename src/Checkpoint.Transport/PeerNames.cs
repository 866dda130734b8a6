namespace Checkpoint.Transport;

/// <summary>
/// Maps the addresses that were dialled to the names that those systems advertise. The two differ behind an alias or a forwarded port, and
/// Akka delivers only to the advertised name. Thread-safe.
/// </summary>
internal sealed class PeerNames
{
    private const int NamesMax = 1024;

    /// <summary>By the address that was connected to.</summary>
    private readonly Dictionary<(string Host, int Port), (string Host, int Port)> _ownNames = [];

    public static bool AreSame((string Host, int Port) one, (string Host, int Port) other) =>
        one.Port == other.Port && one.Host.Trim('[', ']').Equals(other.Host.Trim('[', ']'), StringComparison.OrdinalIgnoreCase);

    public void Learn((string Host, int Port) reached, (string Host, int Port) own)
    {
        lock (_ownNames)
        {
            if (AreSame(reached, own))
                _ownNames.Remove(reached);
            else if (_ownNames.Count < NamesMax || _ownNames.ContainsKey(reached))
                _ownNames[reached] = own;
        }
    }

    public (string Host, int Port) OwnNameOf((string Host, int Port) reached)
    {
        lock (_ownNames)
            return _ownNames.GetValueOrDefault(reached, reached);
    }

    /// <returns>Null: the system of that name has answered at no other address.</returns>
    public (string Host, int Port)? RouteTo((string Host, int Port) own)
    {
        lock (_ownNames)
            return _ownNames.Where(pair => AreSame(pair.Value, own)).Select(pair => ((string, int)?)pair.Key).FirstOrDefault();
    }
}
