using Checkpoint.Client;
using Checkpoint.Testing;

namespace Checkpoint.Tests.Client;

public sealed class StaleReadTests
{
    [Fact(DisplayName = "The fake service answers a stale read by name, and tells an absent section from an absent checkpoint")]
    public async Task Fake()
    {
        await using var service = new FakeCheckpointService();
        await using var client = await service.ConnectAsync();
        await using var calls = await client.OpenOrCreateAsync("calls");
        await calls.SetAsync("alice", "talking"u8.ToArray());

        var stale = await client.ReadStaleAsync("calls", "alice");

        Assert.Equal("talking"u8.ToArray(), stale.Data.ToArray());
        Assert.Equal(await calls.ReadSectionAsync("alice") with { Data = stale.Data }, stale);
        Assert.Null(await client.TryReadStaleAsync("calls", "bob"));
        await client.UnlinkAsync("calls");
        var gone = await Assert.ThrowsAsync<CheckpointException>(async () => await client.TryReadStaleAsync("calls", "alice"));
        Assert.Equal(AisStatus.NotExist, gone.Status);
    }
}
