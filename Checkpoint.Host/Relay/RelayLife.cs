using System.Net.Sockets;
using Akka.Event;
using Checkpoint.Host.Http;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Logging;
using static Checkpoint.Host.Relay.HostClientProcess;

namespace Checkpoint.Host.Relay;

/// <summary>A relay's process, from its start until it is told to stop. It has no actor system.</summary>
internal static class RelayLife
{
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(5);

    /// <exception cref="StartFailedException">A file, the socket or the HTTP port cannot be used.</exception>
    public static async Task<int> RunAsync(HostClientOptions options, HostOrders orders)
    {
        var clock = TimeProvider.System;
        StandardLines.Use(options.Log.Format);
        using var directory = await DataDirectory.TakeAsync(options.DataDirectory, clock);
        using var lines = Open($"log.file {options.Log.File}", () => LineLog.Open(options.Name, options.Log, StandardLines.Output, clock));
        var log = new Adapter(lines, typeof(RelayLife), "relay");
        foreach (var warning in options.Warnings)
            Warn(warning);
        var connector = options.Connector(Warn);
        using var relay = Open($"gateway.socket {options.Gateway.SocketPath}", () => new RelayServer(options, connector, log, clock));
        using var alarms = LogAlarms(relay.Alarms, log, clock);
        using var http = options.Http.Endpoint is { } endpoint
            ? Open($"http.endpoint {endpoint}", () => new HttpEndpoint(endpoint, options.Http.Readers, new RelayPages(relay).Answer, clock))
            : null;
        if (http is not null)
            log.Info("metrics and probes are at http://{0}", http.Address);
        using var manager = ServiceManager.Of(Environment.GetEnvironmentVariable, relay, clock, Warn);
        using var readiness = new Readiness(directory, () => relay.WhyNotReady() is null, log, clock);

        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var stop = OrderToStopAsync(orders, lines, log);
        relay.Hosts.Changed = () =>
        {
            if (!ready.Task.IsCompleted && relay.WhyNotReady() is null)
                ready.TrySetResult();
        };
        relay.Hosts.Start(options.Hosts);
        using var renewals = clock.CreateTimer(_ => connector.TryRenewal(relay.Hosts.Routes), null, RenewalInterval, RenewalInterval);

        // The socket is there and programs wait at it, so hosts that are away need not hold up the machine's boot.
        manager?.Ready();
        if (await Task.WhenAny(ready.Task, stop) == ready.Task)
        {
            var line = $"ready relay={options.Name} pid={Environment.ProcessId} socket={options.Gateway.SocketPath}";
            readiness.Announce(line);
            StandardLines.Output.Write(LineFormat.Ready(line, options.Name, clock.GetUtcNow(), StandardLines.Output.Format), urgent: true);
        }

        var reason = await stop;
        log.Info("stopping: {0}", reason);
        manager?.Stopping(reason);
        foreach (var address in await relay.Hosts.AnnounceStopAsync())
            Warn($"the host at {address} has not confirmed the stop, so it may keep handles only for checkpoint.entity.reattach-grace");
        return ExitCode.Left;

        void Warn(string text) => log.Warning("{0}", text);
    }
}
