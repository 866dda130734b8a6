namespace Checkpoint.Redis;

/// <summary>
/// Tells a host that is cut off from one that is in a failover. Both may lack their lease, but only the first should send its clients
/// to other hosts. Thread-safe.
/// </summary>
internal sealed class MajorityWatch(IRedisHost host)
{
    public const string Refusal = "TRYAGAIN this host cannot reach a majority of the hosts, so nothing was applied";

    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(3);

    /// <summary>Nothing signals a new lease, and a failover should not wait for the server's next tick.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private long? _lostAt;
    private volatile bool _isCutOff;

    public bool IsCutOff => _isCutOff;

    /// <summary>Called by one timer.</summary>
    public void Update()
    {
        // The time counts from the first tick without a lease, so a pause of this process alone closes no connection.
        _lostAt = host.HasLease ? null : _lostAt ?? host.Clock.GetTimestamp();
        _isCutOff = _lostAt is { } lostAt && host.Clock.GetElapsedTime(lostAt) > CutOffAfter + host.FailoverWithoutLease;
    }

    /// <summary>
    /// Holds a command back while the host has no lease. Once the host has the command, nobody could say that it was not applied.
    /// </summary>
    /// <exception cref="ReplyException">The host is cut off, or the command has waited for the timeout.</exception>
    public async ValueTask WaitForLeaseAsync(long beganAt, TimeSpan timeout)
    {
        while (!host.HasLease)
        {
            if (_isCutOff || host.Clock.GetElapsedTime(beganAt) > timeout)
                throw new ReplyException(new Reply.Error(Refusal, ErrorKind.TryAgain));
            await Task.Delay(PollInterval, host.Clock);
        }
    }
}
