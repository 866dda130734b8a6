using Checkpoint.Cli;
using Checkpoint.Hosting;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>The previous backup survives <c>export --replace</c> unless a complete successor is on the disk.</summary>
[Collection(ExportHost.Name)]
[Trait("Category", "Long")]
public sealed class ReplaceTests(ExportHost host) : IAsyncLifetime
{
    private readonly TemporaryFile _file = new();
    private byte[] _backup = [];

    private string Folder => Path.GetDirectoryName(_file.Path)!;

    public async Task InitializeAsync()
    {
        await host.EmptyAsync();
        await host.OkAsync("put", "safCkpt=calls", "alice", "--text", "one");
        await host.OkAsync("put", "safCkpt=calls", "bob", "--text", "two");
        await host.OkAsync("put", "safCkpt=counter", "", "--text", "7", "--max-sections", "1");
        await host.OkAsync("export", _file.Path);
        File.SetLastWriteTimeUtc(_file.Path, TimeProvider.System.GetUtcNow().UtcDateTime); // The kernel's own stamp is up to 10 ms old: before the checkpoints were created.
        _backup = File.ReadAllBytes(_file.Path);
    }

    public Task DisposeAsync()
    {
        _file.Dispose();
        return Task.CompletedTask;
    }

    [Fact(DisplayName = "A host that restarted empty does not replace the backup, unless --force says so")]
    public async Task Empty_host()
    {
        await host.EmptyAsync();

        await AssertRefusedAsync("safCkpt=calls, safCkpt=counter");

        Assert.Contains("0 checkpoints", (await host.OkAsync("export", _file.Path, "--replace", "--force")).Out, StringComparison.Ordinal);
        Assert.NotEqual(_backup, File.ReadAllBytes(_file.Path));
    }

    [Fact(DisplayName = "Nor does an export that leaves out a checkpoint which the hosts still have")]
    public async Task Narrower_export()
    {
        var run = await host.RunAsync("export", _file.Path, "safCkpt=calls", "--replace");

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        AssertUntouched();
    }

    [Fact(DisplayName = "Checkpoints that come and go, and a pattern that matches none tonight, do not stop the next backup")]
    public async Task Checkpoints_come_and_go()
    {
        await host.OkAsync("unlink", "safCkpt=counter");

        var run = await host.OkAsync("export", _file.Path, "safCkpt=calls", "safCkpt=count*", "--replace");

        Assert.Contains("no checkpoint matches safCkpt=count*", run.Out + run.Error, StringComparison.Ordinal);
        Assert.NotEqual(_backup, File.ReadAllBytes(_file.Path));
    }

    [Fact(DisplayName = "The last backup before a loss is kept when a program has written the same sections again")]
    public async Task Same_sections_after_a_loss()
    {
        var path = Path.Combine(Folder, "nightly");
        foreach (var state in (string[])["valuable", "initial"])
        {
            await using var restarted = await CheckpointHost.StartAsync(
                new() { DataDirectory = Path.Combine(Folder, "host"), Hocon = Processes.HostCluster.InMemory });
            string[] options = ["--timeout", "30s", "--socket", restarted.SocketPath];
            Assert.Equal(ExitCode.Ok, (await CliRun.OfAsync(["put", "safCkpt=state", "slot", "--text", state, .. options])).ExitCode);
            for (var night = 0; night < 2; night++)
            {
                var run = await CliRun.OfAsync(["export", path, "--replace", .. options]);
                Assert.Equal(state == "valuable" ? ExitCode.Ok : ExitCode.Refused, run.ExitCode);
            }
        }

        Assert.Contains("valuable", File.ReadAllText(Assert.Single(Directory.GetFiles(Folder, "nightly.before-*"))), StringComparison.Ordinal);
        Assert.Contains("initial", File.ReadAllText(path), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Only leaders count as left out, not the records that the service keeps beside them")]
    public async Task Leaders_left_out()
    {
        await using var own = await TestTimes.StartHostAsync(); // The leaders' checkpoint cannot be unlinked, so the shared host must not get one.

        var (exitCode, json, _) = await host.ShellAsync(
            Folder, $"""CHECKPOINT_SOCKET='{own.SocketPath}' "$@" run --active job -- "$@" export leaders --json --timeout 30s""");

        Assert.Equal(ExitCode.Ok, exitCode);
        Assert.Contains("\"ephemeralLeftOut\": 1,", json, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Nor does a host whose programs have created their checkpoints anew after a restart")]
    public async Task Created_anew()
    {
        await host.EmptyAsync();
        await host.OkAsync("put", "safCkpt=calls", "carol", "--text", "three");
        await host.OkAsync("put", "safCkpt=counter", "", "--text", "", "--max-sections", "1");

        await AssertRefusedAsync("safCkpt=calls (2 sections), safCkpt=counter (1 sections)");
    }

    [Fact(DisplayName = "Sections that programs delete, and a restore from the backup, do not stop the next backup")]
    public async Task Ordinary_changes()
    {
        await host.OkAsync("delete", "safCkpt=calls", "bob");
        Assert.Contains("2 checkpoints with 2 sections", (await host.OkAsync("export", _file.Path, "--replace")).Out, StringComparison.Ordinal);

        await host.EmptyAsync();
        await host.OkAsync("import", _file.Path);
        await host.OkAsync("put", "safCkpt=calls", "carol", "--text", "three");
        Assert.Contains("2 checkpoints with 3 sections", (await host.OkAsync("export", _file.Path, "--replace")).Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A backup of a later release cannot be compared and stays; a damaged one is replaced")]
    public async Task Unreadable_backup()
    {
        var whole = _backup;
        File.WriteAllBytes(_file.Path, _backup = [.. whole[..8], 99, .. whole[9..]]);
        await AssertRefusedAsync("later release");

        File.WriteAllBytes(_file.Path, whole[..^1]);
        await host.OkAsync("export", _file.Path, "--replace");
        Assert.Equal(whole.Length, new FileInfo(_file.Path).Length);
    }

    [Fact(DisplayName = "Every name must match a checkpoint")]
    public async Task Unmatched_name()
    {
        var run = await host.RunAsync("export", _file.Path, "safCkpt=c*", "safCkpt=typo", "--replace");

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.StartsWith("checkpoint: SA_AIS_ERR_NOT_EXIST: no checkpoint is called safCkpt=typo", run.Error, StringComparison.Ordinal);
        AssertUntouched();
    }

    [SmallDiskFact(DisplayName = "A full disk is exit code 5, and leaves the backup and nothing else")]
    public async Task Full_disk()
    {
        using var disk = new SmallDisk(Path.Combine(Folder, "disk"), pages: 8);
        var path = Path.Combine(disk.Path, "backup");
        File.Copy(_file.Path, path);
        await host.OkAsync("put", "safCkpt=calls", "large", "--text", new string('x', 100_000));

        var run = await host.RunAsync("export", path, "--replace");

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.Contains("No space left on device", run.Error, StringComparison.Ordinal);
        Assert.Equal(_backup, File.ReadAllBytes(path));
        Assert.Equal([path], Directory.GetFiles(disk.Path));
    }

    [Fact(DisplayName = "The file is synchronized before it gets its name, and its directory afterwards")]
    public async Task Synchronized()
    {
        var (exitCode, calls, _) = await host.ShellAsync(
            Folder, """strace -f --seccomp-bpf -y -qq -e signal=none -e trace=fsync,/^rename -o /dev/fd/3 "$@" export export.ckpt --replace 3>&1 >/dev/null""");

        Assert.Equal(ExitCode.Ok, exitCode);
        Assert.Matches($@"(?s)fsync\(\d+<[^>]*\.partial>.*rename.*fsync\(\d+<[^>]*{Path.GetFileName(Folder)}>", calls);
    }

    [Theory(DisplayName = "A disk that fails at fsync is exit code 5, and the backup stays")]
    [InlineData("EIO", "Input/output error")]
    [InlineData("EROFS", "Read-only file system")]
    public async Task Failed_fsync(string errno, string reason)
    {
        await host.OkAsync("put", "safCkpt=calls", "carol", "--text", "three");

        var (exitCode, _, error) = await host.ShellAsync(
            Folder,
            $"""strace -f --seccomp-bpf -e trace=fsync -e inject=fsync:error={errno} -o /dev/null "$@" export export.ckpt --replace""");

        Assert.Equal(ExitCode.LocalFile, exitCode);
        Assert.Contains(reason, error, StringComparison.Ordinal);
        AssertUntouched();
    }

    private async Task AssertRefusedAsync(string cause)
    {
        var run = await host.RunAsync("export", _file.Path, "--replace");

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
        Assert.Contains("--force", run.Error, StringComparison.Ordinal);
        AssertUntouched();
    }

    private void AssertUntouched()
    {
        Assert.Equal(_backup, File.ReadAllBytes(_file.Path));
        Assert.Equal([_file.Path], Directory.GetFiles(Folder));
    }
}
