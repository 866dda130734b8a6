namespace Checkpoint.Trials.Peers;

public enum PeerService
{
    Checkpoint,

    /// <summary>Over TCP on loopback.</summary>
    Redis,

    /// <summary>The same servers, the client over the primary's Unix socket.</summary>
    RedisSocket,

    /// <summary>The same servers, the client with <see cref="PeerRow.PoolSize"/> connections.</summary>
    RedisPool,

    /// <summary>Servers of its own, set up and called as <see cref="Redis"/>.</summary>
    Valkey,
}
