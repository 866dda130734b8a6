using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using CliExit = Checkpoint.Cli.ExitCode;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;

namespace Checkpoint.Tests.Operations;

/// <summary>What operators do to the store of a single host. None of it may cost content in silence.</summary>
[Trait("Category", "Long")]
public sealed class SoundStoreSpecs : IAsyncLifetime
{
    private readonly HostCluster _cluster = HostCluster.Of(1);
    private HostUnderTest _host = null!;

    private string Store => Stores.StoreSpecs.StoreOf(_cluster, 0);

    private string Backup => Path.Combine(_cluster.Directory, "back up?#%41");

    public async Task InitializeAsync()
    {
        _cluster.Settings.Add("checkpoint.store.level=fsync");
        _host = await _cluster.RunAsync(0);
        await _cluster.SaveAsync(0, "kept");
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact(DisplayName = "A copy whose last-commit is ahead is an older store: it is exported unchanged, and restored after force")]
    public async Task Hot_copy()
    {
        Copy(Store, Backup, "content.db*");
        await _cluster.SaveAsync(0, "later");
        Copy(Store, Backup, "last-commit");
        var before = Snapshot(Backup);

        var exported = await ExportAsync(Backup);

        Assert.Contains(": 1 checkpoint", exported.Out + exported.Error, StringComparison.Ordinal);
        Assert.Contains("is an older copy", exported.Error, StringComparison.Ordinal);
        Assert.Equal(before, Snapshot(Backup));
        await _host.StopAsync();
        PutBack();
        var host = _cluster.Start(0);
        await _cluster.ShowsAsync(0, "node1 runs with another store");
        Assert.Equal(CliExit.Ok, (await _cluster.CommandAsync(0, "force", "node1", "--yes", "--timeout", "60s")).ExitCode);
        await host.ReadyAsync();
        await _cluster.AssertSavedAsync(0, "kept");
    }

    [SmallDiskFact(DisplayName = "A copy on a read-only disk is exported, with its log and without one")]
    public async Task Read_only()
    {
        using var disk = new SmallDisk(Path.Combine(_cluster.Directory, "disk"), pages: 4096);
        Copy(Store, $"{disk.Path}/hot", "content.db*");
        await _host.StopAsync();
        Copy(Store, $"{disk.Path}/cold", "content.db*");
        disk.MakeReadOnly();

        Assert.Contains(": 1 checkpoint", (await ExportAsync($"{disk.Path}/hot")).Out, StringComparison.Ordinal);
        Assert.Contains(": 1 checkpoint", (await ExportAsync($"{disk.Path}/cold")).Out, StringComparison.Ordinal);
    }

    [NeedsFact("strace", DisplayName = "A read error at the start ends the host, and leaves its store where it is")]
    public async Task Read_error()
    {
        await _host.StopAsync();
        foreach (var when in (string[])["4", "4+"])
        {
            _cluster.Launcher =
            [
                "strace", "-D", "-f", "--seccomp-bpf", "-o", "/dev/null", "-P", $"{Store}/content.db",
                "-e", "trace=pread64", "-e", $"inject=pread64:error=EIO:when={when}",
            ];
            var failed = _cluster.Start(0);
            Assert.DoesNotContain("is damaged", await failed.LogsAsync(Store), StringComparison.Ordinal);
            Assert.Equal(HostExit.StartFailed, await failed.ExitCodeAsync());
        }

        _cluster.Launcher = [];
        await _cluster.RunAsync(0);
        await _cluster.AssertSavedAsync(0, "kept");
    }

    [Fact(DisplayName = "The only host serves under a new name, and refuses a new name at a new address without changing its store")]
    public async Task Renamed()
    {
        await _host.StopAsync();
        var refused = _cluster.Start(0, [.. At("127.0.0.2"), "checkpoint.node-name=renamed"]);
        Assert.Contains("checkpoint.node-name = node1", await refused.LogsAsync(Store), StringComparison.Ordinal);
        Assert.Equal(HostExit.BadConfiguration, await refused.ExitCodeAsync());

        await _cluster.RunAsync(0, "checkpoint.node-name=renamed");
        await _cluster.AssertSavedAsync(0, "kept");
    }

    [Theory(DisplayName = "The only host serves at a new address: at once after a clean stop, and after force otherwise")]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Release")]
    public async Task Moved(bool isClean)
    {
        (isClean ? (Action)_host.Term : _host.Kill)();
        await _host.ExitCodeAsync();

        // As on another machine, nothing proves that the old process is gone.
        using var silent = new System.Net.Sockets.TcpListener(System.Net.IPEndPoint.Parse(_host.Address));
        silent.Start();
        var moved = _cluster.Start(0, At("127.0.0.2"));
        if (!isClean)
        {
            await _cluster.ShowsAsync(0, $"checkpoint force {_host.Address} --yes");
            Assert.Equal(CliExit.Ok, (await _cluster.CommandAsync(0, "force", _host.Address, "--yes", "--timeout", "60s")).ExitCode);
        }

        await moved.ReadyAsync();
        await _cluster.AssertSavedAsync(0, "kept");
    }

    [Theory(DisplayName = "A store that is destroyed under its host is written anew, at the latest by the stop")]
    [InlineData("removed", false)]
    [InlineData("removed", true)]
    [InlineData("overwritten", false)]
    [Trait("Category", "Release")]
    public async Task Rewritten(string how, bool writes)
    {
        if (how == "removed")
            Directory.Delete(Store, recursive: true);
        else
            await File.WriteAllBytesAsync($"{Store}/content.db-wal", new byte[new FileInfo($"{Store}/content.db-wal").Length]);
        if (writes)
            await _cluster.AssertSavedAsync(0, "kept");

        Assert.Equal(HostExit.Left, await _host.StopAsync());

        Assert.Contains(": 1 checkpoint", (await ExportAsync(Store)).Out, StringComparison.Ordinal);
        await _cluster.RunAsync(0);
        await _cluster.AssertSavedAsync(0, "kept");
    }

    [Fact(DisplayName = "A cold copy that is put back does not undo an unlink, and the warnings name the way that does")]
    [Trait("Category", "Release")]
    public async Task Cold_copy()
    {
        await _host.StopAsync();
        Copy(Store, Backup, "*");
        var host = await _cluster.RunAsync(0);
        await _cluster.CommandAsync(0, "unlink", "safCkpt=kept");
        await host.StopAsync();
        PutBack();

        host = await _cluster.RunAsync(0);
        await _cluster.CommandAsync(0, "show", "safCkpt=kept");

        Assert.Matches("WARN .*export --store", await host.LogsAsync("safCkpt=kept view"));
        Assert.Matches("WARN .*exported the store to", await host.LogsAsync("may be a copy"));
        await ExportAsync(Backup);
        Assert.Equal(CliExit.Ok, (await _cluster.CommandAsync(0, "import", Path.Combine(_cluster.Directory, "export"))).ExitCode);
        await _cluster.AssertSavedAsync(0, "kept");
    }

    [Fact(DisplayName = "An unlink after a restore frees a checkpoint that was open at the stop, without waiting for restore-grace")]
    public async Task Unlink_after_restore()
    {
        await using (var client = await _cluster.ConnectAsync(0))
        {
            await client.OpenAsync("safCkpt=kept");
            await _host.StopAsync();
        }

        await _cluster.RunAsync(0, "checkpoint.entity.reattach-grace=1s", "checkpoint.store.restore-grace=1h");
        Assert.Equal(CliExit.Ok, (await _cluster.CommandAsync(0, "unlink", "safCkpt=kept")).ExitCode);

        await _cluster.ShowsAsync(0, "checkpoints 0,");
    }

    private static void Copy(string from, string to, string pattern)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from, pattern))
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }

    private static string[] Snapshot(string directory) =>
        [.. new DirectoryInfo(directory).GetFiles().Select(file => $"{file.Name} {file.Length} {file.LastWriteTimeUtc.Ticks}").Order()];

    private string[] At(string address) =>
    [
        $"akka.remote.checkpoint-tcp.hostname={address}",
        $"akka.cluster.seed-nodes=[\"akka.tcp://checkpoint@{address}:{_host.Address.Split(':')[1]}\"]",
    ];

    private void PutBack()
    {
        Directory.Delete(Store, recursive: true);
        Copy(Backup, Store, "*");
    }

    private Task<CliRun> ExportAsync(string store) => CliRun.OfAsync(
        "export", Path.Combine(_cluster.Directory, "export"), "--replace", "--store", store,
        "--host-program", HostUnderTest.Program(Path.Combine(_cluster.Directory, "checkpointd")));
}
