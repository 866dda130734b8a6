using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <content>
/// A host of 0.10 may run a cluster below <see cref="HostProtocol.Oldest"/>, and its welcome is like that of an older host. Every call that
/// such a cluster lacks needs a handle, so no open is sent until the host has told a sufficient protocol.
/// </content>
internal sealed partial class ConnectionState
{
    /// <summary>When the host may be asked for the protocol next; null if it is known to suffice.</summary>
    private long? _protocolDueAt;

    private void AskForProtocol(long now, List<ConnectionEffect> effects)
    {
        if (now < _protocolDueAt)
            return;
        _protocolDueAt = now + ConnectionTimes.OwnRequestTimeout + ConnectionTimes.RetryPause;
        SendWithoutCall(new SessionProtocol.GetNodeHosts(), effects);
    }

    private void OnProtocol(SessionProtocol.Answer answer, long now)
    {
        _protocolDueAt = (answer.Body as SessionProtocol.NodeHosts)?.Protocol switch
        {
            >= HostProtocol.Oldest => null,
            > 0 => now, // The next open asks again, because the cluster can be upgraded at any time.
            _ => now + ConnectionTimes.RetryPause, // The host has no view yet, or is busy.
        };
        if (answer.Body is not SessionProtocol.NodeHosts { Protocol: > 0 and < HostProtocol.Oldest and var protocol })
            return;

        var reason = $"{HostName} runs a cluster of host protocol {protocol}, and this release needs {HostProtocol.Oldest}: "
            + "once all its hosts run 0.10, run 'checkpoint upgrade' there";
        foreach (var open in _ready.Where(call => call.Command is SessionProtocol.Open))
            End(open, Refusal(AisStatus.NotSupported, reason));
    }
}
