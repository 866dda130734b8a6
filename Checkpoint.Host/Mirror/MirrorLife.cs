using Akka.Event;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Mirror;
using Checkpoint.Actors.Node;
using Checkpoint.Host.Http;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Logging;
using Checkpoint.Host.Relay;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Mirror;

/// <summary>A mirror's process, from its start until it is told to stop. It needs no host to start, so that it can be promoted without one.</summary>
internal static class MirrorLife
{
    /// <summary>After that the process ends in the middle of a save, which the store survives.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    /// <exception cref="StartFailedException">A file, the socket or the HTTP port cannot be used.</exception>
    public static async Task<int> RunAsync(MirrorOptions options, HostOrders orders)
    {
        var common = options.Common;
        var clock = NanosecondClock.Of(BootClock.Instance);
        StandardLines.Use(common.Log.Format);
        using var directory = await DataDirectory.TakeAsync(common.DataDirectory, clock);
        using var lines = HostClientProcess.Open(
            $"log.file {common.Log.File}", () => LineLog.Open(common.Name, common.Log, StandardLines.Output, clock));
        var log = new HostClientProcess.Adapter(lines, typeof(MirrorLife), "mirror");
        foreach (var warning in common.Warnings)
            Warn(warning);

        var (store, files, machine) = Load(Path.Combine(directory.Path, HostClientOptions.MirrorStoreName), options, clock, Warn);
        var connector = common.Connector(Warn);
        var hosts = new HostFinder(common, connector, clock);
        var follower = new MirrorFollower(options, machine, store.Contents!.Metadata.Id, files, hosts, () => connector.InUse, log, clock);
        using var socket = HostClientProcess.Open(
            $"gateway.socket {common.Gateway.SocketPath}", () => new MirrorSocket(common, () => new(common.Name, machine, follower, hosts), log, clock));
        using var alarms = HostClientProcess.LogAlarms(socket.Alarms, log, clock);
        var pages = new MirrorPages(follower, machine, connector, socket);
        using var http = common.Http.Endpoint is { } endpoint
            ? HostClientProcess.Open(
                $"http.endpoint {endpoint}", () => new HttpEndpoint(endpoint, common.Http.Readers, pages.Answer, clock))
            : null;
        if (http is not null)
            log.Info("metrics and probes are at http://{0}", http.Address);

        using var manager = ServiceManager.Of(Environment.GetEnvironmentVariable, pages, clock, Warn);
        using var readiness = new Readiness(directory, () => socket.WhyClosed is null, log, clock);
        var line = $"ready mirror={common.Name} pid={Environment.ProcessId} socket={common.Gateway.SocketPath}";
        readiness.Announce(line);
        StandardLines.Output.Write(LineFormat.Ready(line, common.Name, clock.GetUtcNow(), StandardLines.Output.Format), urgent: true);
        manager?.Ready();

        var stop = new CancellationTokenSource(); // Threads may use it until the process ends.
        var following = Start("mirror follower", () => follower.Run(stop.Token));
        Start("mirror reporter", () => new MirrorReporter(follower, hosts, new(common.Name, machine), log).Run(stop.Token));
        var reason = await HostClientProcess.OrderToStopAsync(orders, lines, log);
        log.Info("stopping: {0}", reason);
        manager?.Stopping(reason);
        await stop.CancelAsync();
        var hasEnded = following.Join(StopLimit);
        if (hasEnded)
            store.Dispose();
        return ExitCode.Left;

        void Warn(string text) => log.Warning("{0}", text);
    }

    private static (StoreDirectory Store, MirrorFiles Files, MirrorMachine Machine) Load(
        string path, MirrorOptions options, TimeProvider clock, Action<string> warn)
    {
        try
        {
            var memory = new ContentMemory();
            var files = new MirrorFiles(path, options.KeptMax, clock, warn);
            var store = StoreDirectory.Open(path, options.Common.Name, memory, warn);
            if (store.WhyOlder is { } why)
            {
                warn($"the store in {path} is an older copy, so the time of its round is not known: {why}");
                files.ForgetRound();
            }

            var machine = new MirrorMachine(store.Store, store.Contents!, files, memory);
            return (store with { Contents = store.Contents! with { Checkpoints = [] } }, files, machine);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new StartFailedException($"the store in {path} cannot be used: {e.Message}", e);
        }
    }

    private static Thread Start(string name, ThreadStart work)
    {
        var thread = new Thread(work) { IsBackground = true, Name = name };
        thread.Start();
        return thread;
    }
}
