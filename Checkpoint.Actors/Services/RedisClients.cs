using Checkpoint.Protocol;

namespace Checkpoint.Actors;

/// <summary>What the actors need of the host's Redis server, which starts after them, if at all. Any thread may call.</summary>
public sealed class RedisClients
{
    public Func<SessionProtocol.NodeRedis> Report { get; set; } = () => new([], []);

    public Func<SessionProtocol.RedisRefusals> Refusals { get; set; } = () => new([]);

    public Func<IEnumerable<Alarm>> Alarms { get; set; } = () => [];

    /// <summary>Takes the messages that are meant for the server.</summary>
    public Action<PeerMessage.ForRedis> Receive { get; set; } = _ => { };
}
