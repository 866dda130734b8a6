using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Testing;

/// <summary>Which checkpoints exist, and who has them open: an entity for each name, as long as it has something to do.</summary>
internal sealed class FakeNames(FakeHost host)
{
    private static readonly CheckpointEntityOptions Options = CheckpointEntityOptions.From(CheckpointReference.Defaults());

    private readonly Dictionary<CheckpointName, FakeEntity> _entities = [];

    /// <summary>What the sessions have open, for the entities' roll calls.</summary>
    public OpenerDirectory Openers { get; } = new();

    /// <summary>Not to be called from within a step of the host.</summary>
    public CheckpointProtocol.IReply Execute(CheckpointCommand command)
    {
        if (!_entities.TryGetValue(command.Name, out var entity))
            _entities.Add(command.Name, entity = new FakeEntity(host, Options, Openers));
        return entity.Execute(command);
    }

    /// <summary>Time has passed: retentions may have ended.</summary>
    public void Look()
    {
        foreach (var (name, entity) in _entities.ToArray())
            if (entity.Look())
                _entities.Remove(name);
    }
}
