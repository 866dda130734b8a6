using Checkpoint.Protocol;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Cluster;

/// <summary>A drain never destroys the last replica of a checkpoint.</summary>
[Trait("Category", "Long")]
public sealed class DrainSpec
{
    [Fact(DisplayName = "A host that has the only replica of a collocated checkpoint is not drained until another host has one")]
    public async Task Collocated()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (a, b) = (cluster.Hosts[0], cluster.Hosts[1]);
        await using var atA = await Application.AtAsync(a);
        await using var atB = await Application.AtAsync(b);
        var name = Name("collocated");
        var handle = await atA.OpenAsync(name, Attributes(CreationFlags.WriteAllReplicas | CreationFlags.Collocated));
        await handle.CreateSectionAsync(Section(1), Bytes("kept"));

        var refused = await Assert.ThrowsAsync<CheckpointException>(async () => await atB.Client.DrainAsync(a.Name));

        Assert.Equal((AisStatus.BadOperation, $"A has the last replica of 1 checkpoint ({name}): no other host has one yet"), (refused.Status, refused.Reason));
        var other = await atB.OpenAsync(name);
        await atB.Client.DrainAsync(a.Name);
        Assert.Equal("kept", Text(await Application.PatientlyAsync(() => other.ReadAsync(Section(1)))));
    }

    [Fact(DisplayName = "When both hosts of a cluster are drained at the same time, at least one stays and has the content")]
    public async Task Both_at_once()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        await using var atA = await Application.AtAsync(cluster.Hosts[0]);
        await using var atB = await Application.AtAsync(cluster.Hosts[1]);
        Application[] applications = [atA, atB];
        var name = Name("both");
        await (await atA.OpenAsync(name, Attributes())).CreateSectionAsync(Section(1), Bytes("kept"));

        var outcomes = await Task.WhenAll(applications.Select(application => Application.StatusOfAsync(() => application.Client.DrainAsync(application.Client.HostName!))));

        Assert.Contains(AisStatus.BadOperation, outcomes);
        var handle = await applications[Array.IndexOf(outcomes, AisStatus.BadOperation)].OpenAsync(name);
        Assert.Equal("kept", Text(await Application.PatientlyAsync(() => handle.ReadAsync(Section(1)))));
    }

    [Fact(DisplayName = "A replica on a host that does not answer does not allow a drain")]
    public async Task Unreachable_peer()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (a, b) = (cluster.Hosts[0], cluster.Hosts[1]);
        await using var application = await Application.AtAsync(a);
        var name = Name("cut");
        await application.OpenAsync(name, Attributes());
        await cluster.CutOffAsync(b);

        var refused = await Assert.ThrowsAsync<CheckpointException>(async () => await application.Client.DrainAsync(a.Name));

        Assert.Equal((AisStatus.BadOperation, $"A has the last replica of 1 checkpoint ({name}): {b.Id.Address} does not answer"), (refused.Status, refused.Reason));
    }
}
