using System.Diagnostics;
using Checkpoint.Tests.Processes;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;

namespace Checkpoint.Tests.Operations;

/// <summary>A host whose own calls of fsync fail. strace injects the error once the host runs.</summary>
[Trait("Category", "Long")]
public sealed class FailedSyncSpecs : IAsyncLifetime
{
    private readonly HostCluster _cluster = HostCluster.Of(1);
    private HostUnderTest _host = null!;
    private Process? _tracer;

    public async Task InitializeAsync()
    {
        _cluster.Settings.Add("checkpoint.store.level=background");
        _host = await _cluster.RunAsync(0);
        await _cluster.SaveAsync(0, "unsaved");
    }

    public async Task DisposeAsync()
    {
        _tracer?.Kill();
        _tracer?.Dispose();
        await _cluster.DisposeAsync();
    }

    [NeedsFact(NeedsFactAttribute.Root, "strace", DisplayName = "D5: a failed sync of the journal fails the store's commit, and is logged")]
    public async Task Journal()
    {
        var log = Directory.GetFiles(_cluster.Directory, "*-wal", SearchOption.AllDirectories).Single(file => !file.Contains("content.db"));
        await FailSyncsAsync(log);

        await OverwriteAsync();

        Assert.Equal(HostExit.Unsaved, await _host.StopAsync());
        Assert.Contains(_host.Log, line => line.Contains($"The store cannot be written: {log} cannot be synced: Input/output error"));
    }

    [NeedsFact(NeedsFactAttribute.Root, "strace", DisplayName = "A store that is written anew does not count while its directory cannot be synced")]
    public async Task Store_directory()
    {
        var store = Stores.StoreSpecs.StoreOf(_cluster, 0);
        await FailSyncsAsync(store);
        File.Delete(Path.Combine(store, "content.db"));

        await OverwriteAsync();

        Assert.Equal(HostExit.Unsaved, await _host.StopAsync());
        Assert.Contains(_host.Log, line => line.Contains($"{store} cannot be synced: Input/output error"));
    }

    /// <summary>The host may notice the failure before the call arrives, and then refuses whatever would make its content grow.</summary>
    private Task OverwriteAsync() => _cluster.SaveAsync(0, "unsaved");

    private async Task FailSyncsAsync(string path)
    {
        string[] arguments = ["-f", "-p", $"{_host.Pid}", "-o", "/dev/null", "-P", path, "-e", "trace=fsync", "-e", "inject=fsync:error=EIO"];
        _tracer = Process.Start(new ProcessStartInfo("strace", arguments) { RedirectStandardError = true })!;
        Assert.Contains("attached", await _tracer.StandardError.ReadLineAsync().WaitAsync(HostUnderTest.Patience));
    }
}
