using Checkpoint.Caching;
using Checkpoint.Testing;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;

namespace Checkpoint.Tests.Api;

/// <summary><c>PersistKeysToCheckpoint</c> as an application's unit test uses it.</summary>
public sealed class KeyStoreTests
{
    [Fact(DisplayName = "Two servers keep their data protection keys in the named checkpoint, and one reads what the other has protected")]
    public async Task Shared_keys()
    {
        await using var service = new FakeCheckpointService();
        await using var client = await service.ConnectAsync();
        await using var first = Server(client);
        await using var second = Server(client);

        var cookie = first.GetDataProtector("cookies").Protect("alice");

        Assert.Equal("alice", second.GetDataProtector("cookies").Unprotect(cookie));
        Assert.Equal(1, (await client.DescribeAsync("safCkpt=keys")).SectionCount);
    }

    private static ServiceProvider Server(ICheckpointClient client)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(client);
        services.AddDataProtection().SetApplicationName("shop").PersistKeysToCheckpoint("safCkpt=keys");
        return services.BuildServiceProvider();
    }
}
