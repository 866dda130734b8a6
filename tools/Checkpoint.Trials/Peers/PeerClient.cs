namespace Checkpoint.Trials.Peers;

/// <summary>With what the services are called.</summary>
public enum PeerClient
{
    /// <summary>libSaCkpt and hiredis.</summary>
    C,

    /// <summary>Checkpoint.Client and StackExchange.Redis.</summary>
    DotNet,
}
