using Checkpoint.Protocol;

namespace Checkpoint.Simulation.Standbys;

/// <summary>The program at the other end of a <see cref="StandbySession"/>.</summary>
internal interface ISessionClient
{
    /// <summary>The one checkpoint that it opens.</summary>
    IncarnationState Opens { get; }

    void OnMessage(SessionProtocol.IMessage message);

    void OnLost();
}
