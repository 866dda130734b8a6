using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Simulation;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Tests.Simulation;

/// <summary>Rare histories that the simulation's checker must accept, each beside a similar one that it must treat differently.</summary>
public sealed class CheckerTests : IDisposable
{
    private readonly SimWorld _world = new(1, Calm with { Hosts = 2 });
    private readonly SimHost _host;
    private readonly SimClient _client;

    public CheckerTests()
    {
        _world.Started = _world.Checker.OnStarted;
        _world.RunUntil(2 * Second);
        _host = _world.Hosts[0];
        _client = new SimClient(_world, _host);
        _world.Told = (_, output) => _client.OnOutput(output);
    }

    public void Dispose() => _world.Hosts.ForEach(host => host.Shown!.Memory.Dispose());

    [Theory(DisplayName = "A checkpoint may be lost if its hosts create it after the newest view has evicted them")]
    [InlineData(true)]
    [InlineData(false)]
    public void Created_after_the_eviction(bool isEvicted)
    {
        var view = _world.Journal.Newest!;
        _world.Journal.TryAppend(isEvicted ? view with { Number = view.Number + 1, Hosts = [new HostId("other:1", 1)] } : view);

        Assert.Equal(isEvicted, Create(CreationFlags.WriteAllReplicas).MayBeLost);
    }

    [Fact(DisplayName = "A collocated checkpoint has to be served while any host has its content, even one where it was never opened")]
    public void Held_without_an_open()
    {
        var checkpoint = Create(CreationFlags.WriteActiveReplica | CreationFlags.Collocated);
        var other = _world.Hosts[1];

        _host.IsAlive = false;
        Assert.Equal((false, true), (SimChecker.Holds(other, checkpoint.Incarnation), _world.Checker.IsHeld(checkpoint)));

        other.IsAlive = false;
        Assert.False(_world.Checker.IsHeld(checkpoint));
    }

    [Theory(DisplayName = "A refused update may pass only through a quarantined replica of a checkpoint whose content no host has")]
    [InlineData(true, true, null)]
    [InlineData(true, false, "S16")]
    [InlineData(false, true, "S16")]
    public void Refused_update(bool isQuarantined, bool mayBeLost, string? broken)
    {
        var checkpoint = new SimCheckpoint(new(_world.Random.Guid()), "c", CreationFlags.WriteAllReplicas) { MayBeLost = mayBeLost };
        var replica = new Replica(IncarnationState.Of(checkpoint.Incarnation, checkpoint.Name, SimCheckpoint.Attributes, _host.Id, 0));
        if (isQuarantined)
            replica.SetAside(1, SimMap.NewMemory());
        var change = new ContentOp.DeleteSection(SimCheckpoint.Section(0));
        var refused = new SimOperation(7, _host, checkpoint, change, [0], 0, 0) { Status = AisStatus.TryAgain };
        var entry = new LogEntry(1, 1, 0, new LogBody.Content(change, new(_world.Random.Guid()), refused.Id, 1));
        _world.Checker.Add(checkpoint);
        _world.Checker.Add(refused);

        var violation = Record.Exception(() => _host.Machine.Replicas.Applied!(replica, entry));

        Assert.Equal(broken, violation?.Message.Split(' ')[0]);
    }

    private SimCheckpoint Create(CreationFlags flags)
    {
        var checkpoint = _client.Create(flags);
        _world.RunUntil(_world.Time + (200 * Millisecond));
        Assert.True(checkpoint.IsCreated);
        return checkpoint;
    }
}
