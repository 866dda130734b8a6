using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Cli.Export;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>What FILE may be for <c>export</c> and <c>import</c>: a standard stream, a pipe, a link, a device.</summary>
[Collection(ExportHost.Name)]
[Trait("Category", "Long")]
public sealed class DestinationTests(ExportHost host) : IAsyncLifetime
{
    private readonly TemporaryFile _file = new();
    private byte[] _export = [];

    private string Folder => Path.GetDirectoryName(_file.Path)!;

    public async Task InitializeAsync()
    {
        await host.EmptyAsync();
        await host.OkAsync("put", "safCkpt=calls", "alice", "--text", "one");
        await host.OkAsync("export", _file.Path);
        _export = File.ReadAllBytes(_file.Path);
    }

    public Task DisposeAsync()
    {
        _file.Dispose();
        return Task.CompletedTask;
    }

    [Fact(DisplayName = "A new file is for its owner alone, and is not overwritten without --replace")]
    public async Task New_file()
    {
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_file.Path));
        Assert.Equal(ExitCode.LocalFile, (await host.RunAsync("export", _file.Path, "--force")).ExitCode);
        Assert.Equal([_file.Path], Directory.GetFiles(Folder));
    }

    [Theory(DisplayName = "Standard output gets the export and nothing else; the summary goes to standard error")]
    [InlineData("-")]
    [InlineData("/dev/stdout")]
    [InlineData("/dev/fd/1")]
    public async Task Standard_output(string path)
    {
        var text = await host.OkAsync("export", path);
        Assert.Equal(_export, text.Bytes);
        Assert.Equal($"{path}: 1 checkpoints with 1 sections, 3 B\n", text.Error);

        var json = await host.OkAsync("export", path, "--json");
        Assert.Equal(_export, json.Bytes);
        Assert.Equal(1, JsonElement.Parse(json.Error).GetProperty("checkpoints").GetArrayLength());
    }

    [Fact(DisplayName = "A backup goes through gzip and comes back")]
    public async Task Through_gzip()
    {
        var run = await host.ShellAsync(
            Folder, "checkpoint export - | gzip > backup.gz; checkpoint unlink safCkpt=calls; zcat backup.gz | checkpoint import -; zcat backup.gz > plain");

        Assert.True(run.ExitCode == ExitCode.Ok, run.Error);
        Assert.Equal(_export, File.ReadAllBytes(Path.Combine(Folder, "plain")));
        Assert.Equal("one", (await host.OkAsync("get", "safCkpt=calls", "alice")).Out);
    }

    [Fact(DisplayName = "A stream that is cut off imports nothing")]
    public async Task Cut_stream()
    {
        await host.EmptyAsync();

        var run = await host.ShellAsync(Folder, "head -c -1 export.ckpt | checkpoint import /dev/stdin");

        Assert.Equal((ExitCode.LocalFile, $"checkpoint: /dev/stdin is cut off: it ends at byte {_export.Length - 1}; nothing was changed\n"), (run.ExitCode, run.Error));
        Assert.Equal(ExitCode.Refused, (await host.RunAsync("show", "safCkpt=calls")).ExitCode);
    }

    [Fact(DisplayName = "import --replace from a stream needs a name for what it deletes")]
    public async Task Replace_from_a_stream()
    {
        await host.OkAsync("put", "safCkpt=calls", "bob", "--text", "two");

        var refused = await host.ShellAsync(Folder, "checkpoint import - --replace < export.ckpt");
        Assert.Equal(ExitCode.Usage, refused.ExitCode);
        Assert.Contains("--backup", refused.Error, StringComparison.Ordinal);

        Assert.Equal(ExitCode.Ok, (await host.ShellAsync(Folder, "checkpoint import - --replace --backup before < export.ckpt")).ExitCode);
        using var before = File.OpenRead(Path.Combine(Folder, "before"));
        using var reader = new ExportReader(before);
        Assert.Equal(["alice", "bob"], reader.Records().OfType<ExportRecord.Section>().Select(section => section.Id.ToString()));
    }

    [Fact(DisplayName = "A reader that goes away is exit code 5")]
    public async Task Closed_pipe()
    {
        await host.OkAsync("put", "safCkpt=calls", "large", "--text", new string('x', 1_000_000));

        var run = await host.ShellAsync(Folder, "checkpoint export - | head -c 8");

        Assert.Equal((ExitCode.LocalFile, "CKPTEXPT"), (run.ExitCode, run.Out));
    }

    [Fact(DisplayName = "A FIFO is written to, and stays a FIFO")]
    public async Task Fifo()
    {
        var run = await host.ShellAsync(Folder, $"mkfifo pipe; exec 3<>pipe; checkpoint export pipe --replace; test -p pipe; head -c {_export.Length} <&3 > copy");

        Assert.True(run.ExitCode == ExitCode.Ok, run.Error);
        Assert.Equal(_export, File.ReadAllBytes(Path.Combine(Folder, "copy")));
    }

    [SmallDiskFact(DisplayName = "A character device is written to, and its error is the command's")]
    public async Task Device()
    {
        using var disk = new SmallDisk(Path.Combine(Folder, "devices"), pages: 8);

        var run = await host.ShellAsync(disk.Path, "mknod full c 1 7; checkpoint export full --replace || echo $?; test -c full");

        Assert.Equal((0, $"{ExitCode.LocalFile}\n"), (run.ExitCode, run.Out));
        Assert.Contains("No space left on device", run.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A symbolic link stays, and the file that it leads to is written")]
    public async Task Symbolic_link()
    {
        Directory.CreateDirectory(Path.Combine(Folder, "volume/links"));
        Directory.CreateSymbolicLink(Path.Combine(Folder, "links"), "volume/links");
        var (link, target) = (Path.Combine(Folder, "links/latest"), Path.Combine(Folder, "volume/backup"));
        File.CreateSymbolicLink(link, "../backup");
        File.WriteAllText(target, "before");

        await host.OkAsync("export", link, "--replace");

        Assert.Equal("../backup", new FileInfo(link).LinkTarget);
        Assert.Equal(_export, File.ReadAllBytes(target));
    }

    [NeedsFact(NeedsFactAttribute.Root, DisplayName = "The new file has the owner of the old one")]
    public async Task Owner()
    {
        var owner = $"{OtherUser.Id}:{OtherUser.Id}";
        await host.OkAsync("put", "safCkpt=calls", "bob", "--text", "two");

        var run = await host.ShellAsync(
            Folder, $"chown {owner} export.ckpt && checkpoint export export.ckpt --replace >&2 && stat -c %u:%g export.ckpt");

        Assert.Equal($"{owner}\n", run.Out);
    }

    [Fact(DisplayName = "The new file has the mode of the old one; a note says that other hard links keep the old content")]
    public async Task Mode_and_hard_links()
    {
        await host.OkAsync("put", "safCkpt=calls", "bob", "--text", "two");

        var run = await host.ShellAsync(
            Folder, "chmod 640 export.ckpt; ln export.ckpt yesterday; checkpoint export export.ckpt --replace >&2; stat -c %a export.ckpt");

        Assert.Equal("640\n", run.Out);
        Assert.Contains("hard links", run.Error, StringComparison.Ordinal);
        Assert.Equal(_export, File.ReadAllBytes(Path.Combine(Folder, "yesterday")));
    }

    [Theory(DisplayName = "What cannot be a file is exit code 5")]
    [InlineData("export")]
    [InlineData("import")]
    public async Task No_file(string command)
    {
        foreach (var path in (string[])["", Folder, Path.Combine(Folder, "none/backup")])
            Assert.Equal(ExitCode.LocalFile, (await host.RunAsync(command, path, "--replace")).ExitCode);
        Assert.Equal([_file.Path], Directory.GetFiles(Folder));
    }
}
