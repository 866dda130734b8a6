using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Sessions;

public sealed class LastReplicasTests
{
    private static readonly HostId[] View = [new("a:1", 1), new("b:1", 2), new("c:1", 3)];

    [Theory(DisplayName = "A leave is safe only when a host that stays has a complete replica")]
    [InlineData(new[] { 0, 1 }, new int[0], null)]
    [InlineData(new[] { 0, 1, 2 }, new[] { 1 }, null)]
    [InlineData(new[] { 1 }, new[] { 1 }, null)]
    [InlineData(new[] { 0 }, new int[0], "no other host has one yet")]
    [InlineData(new[] { 0, 1 }, new[] { 1 }, "b:1 does not answer, no other host has one yet")]
    [InlineData(new[] { 0, 1, 2 }, new[] { 1, 2 }, "b:1 does not answer, c:1 does not answer")]
    public void Rules(int[] complete, int[] silent, string? why) => Assert.Equal(
        why is null ? null : $"a has the last replica of 1 checkpoint (demo): {why}",
        LastReplicas.Of(Status(new CheckpointName("demo"), complete), View[0], "a", silent.Select(host => View[host]).ToDictionary(host => host, LastReplicas.NoAnswer)));

    [Fact(DisplayName = "A quarantined replica does not count")]
    public void Quarantined_copy()
    {
        var status = Status(new CheckpointName("demo"), [0, 1]);

        Assert.NotNull(LastReplicas.Of(
            status with { Incarnations = [status.Incarnations[0] with { Quarantined = [View[1]] }] }, View[0], "a", new Dictionary<HostId, string>()));
    }

    [Fact(DisplayName = "The service's own checkpoint holds no host back")]
    public void Own_checkpoint() => Assert.Null(LastReplicas.Of(Status(ActiveNames.Checkpoint, [0]), View[0], "a", new Dictionary<HostId, string>()));

    private static ReplicaAgentProtocol.AgentStatus Status(CheckpointName name, int[] complete) => new(
        0, 1, View, true, false, [], [new(default, name, ActiveNames.Attributes, 0, 0, false, View[0], null, [.. complete.Select(host => View[host])], 0, 1, 0, 1)], 0, 0);
}
