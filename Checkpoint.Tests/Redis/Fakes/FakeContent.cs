using System.Collections.Concurrent;
using Checkpoint.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Redis;

/// <summary>The checkpoints of a cluster, which all its fake hosts share. Thread-safe.</summary>
internal sealed class FakeContent
{
    private readonly ConcurrentDictionary<CheckpointName, FakeCheckpoint> _checkpoints = new();

    /// <summary>The primary's clock. Each host has its own.</summary>
    public FakeTimeProvider Clock { get; } = new();

    public FakeCheckpoint this[string name] => _checkpoints[new(name)];

    public FakeCheckpoint? Find(CheckpointName name) => _checkpoints.GetValueOrDefault(name);

    public FakeCheckpoint FindOrCreate(CheckpointName name, CreationAttributes attributes) =>
        _checkpoints.GetOrAdd(name, _ => new(attributes, Clock));

    /// <summary>Creates a checkpoint as a C or .NET client does, with attributes other than those that the Redis server asks for.</summary>
    public FakeCheckpoint Create(string name, CreationFlags flags = CreationFlags.WriteAllReplicas, uint maxSections = 100) =>
        FindOrCreate(new(name), new(flags, 0, AisTime.End, maxSections, MaxSectionSize: 1024, MaxSectionIdSize: 64));

    public void Unlink(string name)
    {
        var checkpoint = this[name];
        _checkpoints.TryRemove(new(name), out _);
        checkpoint.MarkUnlinked();
    }
}
