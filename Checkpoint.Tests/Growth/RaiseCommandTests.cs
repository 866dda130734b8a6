using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Client;
using Checkpoint.Tests.Cli.Export;

namespace Checkpoint.Tests.Growth;

/// <summary>The command line and the client's warnings, with a real host in this process.</summary>
[Collection(ExportHost.Name)]
public sealed class RaiseCommandTests(ExportHost host) : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");

    public async Task InitializeAsync()
    {
        await host.EmptyAsync();
        await host.OkAsync("put", "x", "a", "1", "--max-sections", "2");
    }

    public Task DisposeAsync()
    {
        _directory.Delete(recursive: true);
        return Task.CompletedTask;
    }

    [Fact(DisplayName = "put points to raise, which prints the new limits and warns of an option that is too low")]
    public async Task Command()
    {
        var put = await host.OkAsync("put", "x", "b", "2", "--max-sections", "3");
        Assert.Contains("To raise it: checkpoint raise x --max-sections 3", put.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Usage, (await host.RunAsync("raise", "x")).ExitCode);
        Assert.Equal(ExitCode.Usage, (await host.RunAsync("raise", "x", "--max-sections", "-1")).ExitCode);

        var raised = await host.OkAsync("raise", "x", "--max-sections", "3", "--max-section-size", "1k");

        Assert.Equal("x takes 3 sections of 1048576 bytes, with ids of 256 bytes\n", raised.Out);
        Assert.Contains("--max-section-size has no effect", raised.Error, StringComparison.Ordinal);
        using var json = JsonDocument.Parse((await host.OkAsync("raise", "x", "--size", "1k", "--json")).Out);
        Assert.Equal(1024, json.RootElement.GetProperty("Size").GetInt32());
    }

    [Theory(DisplayName = "An id size above the largest is taken for the largest, and the other limits are raised with it")]
    [InlineData("64KiB", "^$")]
    [InlineData("8GiB", "a section id has at most 65535 bytes")]
    public async Task Largest_id(string size, string warning)
    {
        var raised = await host.OkAsync("raise", "x", "--max-section-id-size", size, "--max-sections", "3");

        Assert.Equal("x takes 3 sections of 1048576 bytes, with ids of 65535 bytes\n", raised.Out);
        Assert.Matches(warning, raised.Error);
        await host.OkAsync("put", "x", new string('i', 65_535), "2");
    }

    [Fact(DisplayName = "put takes an id size of 64KiB too, and raise then has nothing to warn of")]
    public async Task Largest_id_at_creation()
    {
        await host.OkAsync("put", "y", new string('i', 65_535), "1", "--max-section-id-size", "64KiB");

        Assert.Equal("", (await host.OkAsync("raise", "y", "--max-section-id-size", "64KiB")).Error);
    }

    [Fact(DisplayName = "An export with raised limits has version 4, and after its import a B.01 program opens with either attributes")]
    public async Task Export()
    {
        var file = Path.Combine(_directory.FullName, "x.export");
        await host.OkAsync("raise", "x", "--max-sections", "3");
        await host.OkAsync("put", "x", "b", "2");
        await host.OkAsync("put", "x", "c", "3");

        await host.OkAsync("export", file);
        await host.EmptyAsync();
        await host.OkAsync("import", file);

        Assert.Equal(4, (await File.ReadAllBytesAsync(file))["CKPTEXPT".Length]);
        await using var program = await host.ConnectAsCProgramAsync();
        foreach (var sections in new[] { 2, 3 })
        {
            var opened = await program.OpenOrCreateAsync("x", new() { MaxSections = sections });
            Assert.Equal(new(new() { MaxSections = 3 }, 3, 3), await opened.GetStatusAsync());
        }
    }

    [Fact(DisplayName = "OpenOrCreateAsync warns once of a shorter retention, and not of one that was set since")]
    public async Task Ignored_retention()
    {
        List<string> warnings = [];
        await using var client = await CheckpointClient.ConnectAsync(
            new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Socket, OnWarning = warnings.Add });
        await host.OkAsync("retention", "x", "2h");

        foreach (var hours in new[] { 2, 1, 1 })
            await client.OpenOrCreateAsync("x", new() { MaxSections = 2, Retention = TimeSpan.FromHours(hours) });

        Assert.Contains("keeps Retention 02:00:00, not 01:00:00", Assert.Single(warnings), StringComparison.Ordinal);
    }
}
