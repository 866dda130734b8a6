using Checkpoint.Cli;

namespace Checkpoint.Tests.Cli.Export;

[Collection(ExportHost.Name)]
[Trait("Category", "Long")]
public sealed class CompressedTests(ExportHost host) : IAsyncLifetime
{
    private readonly TemporaryFile _file = new();

    private string Folder => Path.GetDirectoryName(_file.Path)!;

    public async Task InitializeAsync()
    {
        await host.EmptyAsync();
        await host.OkAsync("put", "safCkpt=calls", "alice", "--text", "one");
    }

    public Task DisposeAsync()
    {
        _file.Dispose();
        return Task.CompletedTask;
    }

    [Theory(DisplayName = "An export is gzipped by its name or in a pipe, and is imported as it is")]
    [InlineData("checkpoint export a.gz; gzip -t a.gz", "checkpoint import a.gz")]
    [InlineData("checkpoint export - | gzip >a", "cat a | checkpoint import -")]
    public async Task Round_trip(string export, string import)
    {
        Assert.Equal(0, (await host.ShellAsync(Folder, export)).ExitCode);
        await host.EmptyAsync();

        Assert.Equal(0, (await host.ShellAsync(Folder, import)).ExitCode);
        Assert.Equal("one", (await host.OkAsync("get", "safCkpt=calls", "alice")).Out);
    }

    [Fact(DisplayName = "A gzipped backup is not replaced by an export that lacks its content")]
    public async Task Guarded()
    {
        Assert.Equal(0, (await host.ShellAsync(Folder, "checkpoint export - | gzip >a.gz")).ExitCode);
        await host.EmptyAsync();

        Assert.Contains("it has what the new export lacks", (await host.RunAsync("export", Path.Combine(Folder, "a.gz"), "--replace")).Error, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A damaged or otherwise compressed file is refused with its cause")]
    [InlineData("checkpoint export - | gzip >whole; head -c 40 whole >a", "is cut off")]
    [InlineData(@"printf '\x1f\x8b\x08\0\0\0\0\0\0\0\xff\xff\xff\xff' >a", "gzip cannot unpack it")]
    [InlineData(@"printf '\x28\xb5\x2f\xfd....' >a", "is compressed by zstd")]
    public async Task Refused(string make, string cause)
    {
        Assert.Equal(0, (await host.ShellAsync(Folder, make)).ExitCode);

        var run = await host.RunAsync("import", Path.Combine(Folder, "a"));

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
    }
}
