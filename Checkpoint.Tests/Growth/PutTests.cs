using Checkpoint.Cli;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli.Export;

namespace Checkpoint.Tests.Growth;

/// <summary>What <c>put</c> does to a checkpoint and a section that exist, and what a refused one leaves.</summary>
[Collection(ExportHost.Name)]
public sealed class PutTests(ExportHost host) : IAsyncLifetime
{
    private CheckpointClient _program = null!;

    public async Task InitializeAsync()
    {
        await host.EmptyAsync();
        _program = await host.ConnectAsCProgramAsync();
    }

    public async Task DisposeAsync() => await _program.DisposeAsync();

    [Theory(DisplayName = "put keeps a new checkpoint forever, raises to a named retention, and without one raises only one hour")]
    [InlineData("", "", -1, "")]
    [InlineData("--retention 1h", "", -1, "because one hour was the default of 0.9")]
    [InlineData("--retention 1h", "--max-sections 65536", -1, "because one hour was the default of 0.9")]
    [InlineData("--retention 1h", "--retention 1h", 60, "")]
    [InlineData("--retention 5m", "", 5, "")]
    [InlineData("--retention 5m", "--retention 2h", 120, "from 5m to 2h")]
    [InlineData("--retention 2h", "--retention 5m", 120, "To shorten it")]
    public async Task Retention(string first, string second, int minutes, string told)
    {
        await host.OkAsync(["put", "x", "s", "one", .. Words(first)]);
        await host.OkAsync("get", "x", "s");

        var again = await host.OkAsync(["put", "x", "s", "two", .. Words(second)]);

        Assert.Equal(minutes < 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromMinutes(minutes), (await _program.DescribeAsync("x")).Retention);
        Assert.Matches(told == "" ? "^$" : told, again.Error);
    }

    [Fact(DisplayName = "put --expires gives an existing section a new lifetime, also in a full checkpoint; without it the old stays")]
    public async Task Expires()
    {
        await host.OkAsync("put", "x", "other", "one", "--max-sections", "2");
        await host.OkAsync("put", "x", "s", "one");
        var opened = await _program.OpenAsync("x");
        var before = TimeProvider.System.GetUtcNow();

        var run = await host.OkAsync("put", "x", "s", "two", "--expires", "1h");
        await host.OkAsync("put", "x", "s", "three");

        Assert.Equal(("section s overwritten, 3 bytes\n", ""), (run.Out, run.Error));
        Assert.InRange((await opened.ReadSectionAsync("s")).Expiration ?? default, before.AddHours(1), before.AddHours(1.1));
        await host.OkAsync("put", "x", "s", "four", "--expires", "forever");
        Assert.Null((await opened.ReadSectionAsync("s")).Expiration);
    }

    [Theory(DisplayName = "A refused put leaves no checkpoint, so the command that it advises works")]
    [InlineData("", "", "--max-sections 1")]
    [InlineData("", "--max-sections 1 --expires 1h", "--max-sections 1")]
    [InlineData("s", "--max-sections 1", "")]
    [InlineData("s", "--max-section-size 2", "--max-section-size 4")]
    [InlineData("long", "--max-section-id-size 2", "--max-section-id-size 4")]
    [InlineData("s", "--kind active-replica --collocated", "")]
    public async Task Refused(string section, string wrong, string right)
    {
        var refused = await host.RunAsync(["put", "x", section, "text", .. Words(wrong)]);

        Assert.NotEqual(ExitCode.Ok, refused.ExitCode);
        Assert.Null(await _program.TryShowAsync("x"));
        Assert.Equal("", (await host.OkAsync(["put", "x", section, "text", .. Words(right)])).Error);
    }

    [Fact(DisplayName = "put says why a collocated checkpoint without an active replica takes no section")]
    public async Task No_active_replica()
    {
        var fresh = await host.RunAsync("put", "x", "s", "text", "--kind", "active-replica", "--collocated");
        var attributes = new CreationAttributes(CreationFlags.WriteActiveReplica | CreationFlags.Collocated, 4096, 0, 4, 1024, 32);
        await _program.OpenExactlyAsync("x", attributes, OpenFlags.Write, default);
        var existing = await host.RunAsync("put", "x", "s", "text");

        Assert.Contains("leave out --collocated", fresh.Error, StringComparison.Ordinal);
        Assert.Contains("start the program that sets the active replica", existing.Error, StringComparison.Ordinal);
    }

    private static string[] Words(string options) => options.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
