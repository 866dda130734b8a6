namespace Checkpoint;

/// <summary>The sets of statuses after which a call is worth repeating. After TIMEOUT it may have been applied already.</summary>
internal static class AisStatusRules
{
    /// <summary>It passes at the same host, as a failover does. For callers that cannot move to another one.</summary>
    public static bool IsTransient(this AisStatus status) => status is AisStatus.TryAgain or AisStatus.Timeout;

    /// <summary>No host serves the caller at present. That passes by itself, or when the client has moved to another host.</summary>
    public static bool IsOutage(this AisStatus status) => status.IsTransient() || status == AisStatus.Unavailable;

    /// <summary>For callers that have no deadline, and so also wait until the hosts have room again.</summary>
    public static bool IsOutageOrShortage(this AisStatus status) =>
        status.IsOutage() || status is AisStatus.NoMemory or AisStatus.NoResources;

    /// <summary>For callers that open their checkpoint again, because an outage of all hosts may have taken it along.</summary>
    public static bool IsOutageOrLostHandle(this AisStatus status) => status.IsOutage() || status == AisStatus.BadHandle;
}
