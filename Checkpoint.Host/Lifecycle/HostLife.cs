using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Http;
using Checkpoint.Host.Journal;
using Checkpoint.Host.Logging;
using Checkpoint.Host.Metrics;
using Checkpoint.Host.Network;
using Checkpoint.Transport;
using Checkpoint.Transport.Inbound;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// The life of one host.
/// <code>
///   Starting --joined, journal warm, serving--> Ready --ordered to leave--> Leaving --> exit 0
///    ^  |                                         `-- left out, slow, a vital actor stopped --> exit 3, 5
///    `--|-- before that removed by the others, or alone on an island: another actor system
///       `-- not within startup-timeout --> exit 4
/// </code>
/// </summary>
public sealed class HostLife(HostConfiguration configuration, HostOwner owner, TimeProvider clock)
{
    /// <summary>Connections of other hosts, old ones after a restart included.</summary>
    private const int HostsMax = 64;

    private readonly HostOptions _options = configuration.Options;
    private readonly HostState _state = new(clock);
    private ServiceManager? _manager;

    /// <summary>See <see cref="HostState.WhyNotReady"/>.</summary>
    public string? WhyNotReady() => _state.WhyNotReady();

    /// <summary>See <see cref="HostState.WhyNotLive"/>.</summary>
    public string? WhyNotLive() => _state.WhyNotLive();

    /// <summary>See <see cref="HostState.WhyDegraded"/>.</summary>
    public string? WhyDegraded() => _state.WhyDegraded();

    /// <returns>Why it has ended.</returns>
    /// <exception cref="StartFailedException">It did not become ready.</exception>
    public async Task<HostEnds> RunAsync()
    {
        using var directory = await DataDirectory.TakeAsync(_options.DataDirectory, clock);
        using var log = OpenLog();
        foreach (var warning in configuration.Warnings)
            log.Write(new Warning(null, typeof(HostConfiguration), warning));
        using var meter = new HostMeter(HostMetrics.All, _state.Read);
        using var http = OpenHttp(log);
        using var manager = _manager = ServiceManager.Of(owner.Variable, _state, clock, why => log.Write(new Warning(null, typeof(ServiceManager), why)));
        await PrepareJournalAsync();

        using var late = new CancellationTokenSource(_options.StartupTimeout, clock);
        while (true)
        {
            if (await RunOnceAsync(directory, log, late) is { } end)
                return end;
            directory.BeginAnew();
        }
    }

    /// <returns>Why it has ended, or null: another actor system is to be tried.</returns>
    private async Task<HostEnds?> RunOnceAsync(DataDirectory directory, IHostLog log, CancellationTokenSource late)
    {
        _state.Begins();
        var system = StartSystem(log);
        using var guard = new ShutdownGuard(clock, _options.ShutdownTimeout, why => owner.Hangs(why, system));
        foreach (var limit in configuration.Node.Limits.Where(limit => limit.Effective < limit.Configured))
            system.Log.Warning("{0} is lowered from its default {1} to {2}: {3}", limit.Key, limit.Configured, limit.Effective, limit.Bound);
        var shutdown = CoordinatedShutdown.Get(system);
        var times = new LeaveTimes(shutdown, clock);
        using var readiness = new Readiness(
            directory, () => _state.Node?.Services.Machine?.IsServing() == true && _state.SocketAlarm() is null, system.Log, clock);
        using var departures = new DeparturesFile(directory.DeparturesFile, system.Log, clock);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "withdraw-ready", () =>
        {
            var reason = shutdown.ShutdownReason?.ToString() ?? "?";
            guard.Arm(reason);
            system.Log.Info("leaving: {0}", reason);
            _state.Leaves(reason);
            _manager?.Stopping(reason);
            readiness.Withdraw();
            if (shutdown.ShutdownReason is { ExitCode: ExitCode.LeftOut } or CoordinatedShutdown.ClusterDowningReason)
                departures.OnEvicted();
            return Task.FromResult(Akka.Done.Instance);
        });
        var reload = new HostReload(system, owner.Load, log, FaultControlOf(configuration.Node.Faults, directory, system));
        owner.Orders.Lead(shutdown, _manager is { } manager ? () => manager.Reload(reload.Run) : reload.Run);

        using var run = new HostRun(system, configuration, _state, departures, clock) { SendsToMirror = owner.SendsToMirror };
        try
        {
            var line = await run.StartAsync(late);
            readiness.Announce(line);
            owner.Ready(line);
            _manager?.Ready();
        }
        catch (StartAgainException e) when (!owner.Orders.IsLeaving && !late.IsCancellationRequested)
        {
            system.Log.Warning("could not join the cluster; restarting inside this process: {0}", e.Message);
            await run.AbandonAsync();
            return null;
        }
        catch (Exception e) // Whatever it is: a run that is not ready has to end.
        {
            if (shutdown.ShutdownReason is null && !run.HasEnd)
                system.Log.Error(e is StartFailedException ? null : e, "not ready: {0}", e.Message);
            await run.EndAsync(e.Message, e is StartFailedException failed ? failed.ExitCode : ExitCode.StartFailed);
        }

        await system.WhenTerminated;
        if (owner.Orders.IsLeaving || shutdown.ShutdownReason is CoordinatedShutdown.ClusterLeavingReason)
            departures.OnStopped();
        if (times.Summary() is { } summary)
            log.Write(new Info(null, typeof(LeaveTimes), summary));
        return shutdown.ShutdownReason switch
        {
            { ExitCode: ExitCode.Left } when _state.Node?.Unsaved is { } unsaved => new HostEnds(unsaved, ExitCode.Unsaved),
            HostEnds end => end,
            { } reason => new HostEnds(reason.ToString() ?? "", reason.ExitCode),
            null => new HostEnds("its actor system has ended", ExitCode.Failed),
        };
    }

    private ActorSystem StartSystem(IHostLog log)
    {
        try
        {
            var connections = configuration.Node.Sessions.SessionsMax + HostsMax;
            var config = ConfigurationFactory.ParseString($"{SocketTransport.Section}.connections-max = {connections}")
                .WithFallback(ReleaseRole.AddTo(configuration.Akka));
            var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), log.Setup,
                new InboundRules(PeerRules.Allows));

            // ActorSystem.Create does the same, but first looks for an App.config, which it then ignores. The libraries for that would stay: 4 MiB.
            var system = new ActorSystemImpl(HostConfiguration.SystemName, config, setup);
            system.Start();
            return system;
        }
        catch (Exception e) when (Innermost(e) is Akka.Configuration.ConfigurationException or FormatException or TypeLoadException)
        {
            throw new ConfigurationFaultsException([$"akka: {Innermost(e).Message.ReplaceLineEndings(" ")}"]); // Starting again changes nothing.
        }
        catch (Exception e) // Whatever it is, the process ends with it; the port in use comes as several types.
        {
            throw new StartFailedException($"cannot start remoting: {Innermost(e).Message.ReplaceLineEndings(" ")}", e);
        }
    }

    private IHostLog OpenLog()
    {
        try
        {
            return owner.OpenLog(_options);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartFailedException($"checkpoint.log.file {_options.Log.File} cannot be written: {e.Message}", e);
        }
    }

    private HttpEndpoint? OpenHttp(IHostLog log)
    {
        if (_options.Http.Endpoint is not { } endpoint)
            return null;
        try
        {
            var guard = new ContentGuard(_options.SecretFile.Length > 0 ? _options.SecretFile : Path.Combine(_options.DataDirectory, DataDirectory.PageSecretName));
            var http = new HttpEndpoint(endpoint, _options.Http.Readers, new HostPages(_state, guard).Answer, clock);
            _state.Http = http.Address;
            log.Write(new Info(null, typeof(HttpEndpoint), $"metrics and probes are at http://{http.Address}"));
            return http;
        }
        catch (Exception e) when (e is System.Net.Sockets.SocketException or OutOfMemoryException or ThreadStartException)
        {
            throw new StartFailedException($"checkpoint.http.endpoint {endpoint} cannot be opened: {e.Message}", e);
        }
    }

    private async Task PrepareJournalAsync()
    {
        if (_options.Journal.IsInCluster)
            return;
        if (_options.Journal.IsPostgreSql)
        {
            if (await PostgreSqlDoor.RefusalAsync(_options.Journal.ConnectionString, clock) is { } refusal)
                throw new ConfigurationFaultsException([$"checkpoint.journal.connection-string is refused by the server: {refusal}"]);
            return;
        }

        try
        {
            await SqliteFile.PrepareAsync(_options.Journal.File, _options.Journal.ConnectionString, _options.StartupTimeout, clock);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Microsoft.Data.Sqlite.SqliteException)
        {
            throw new StartFailedException($"checkpoint.journal.file {_options.Journal.File} cannot be used: {e.Message}", e);
        }
    }

    private static FaultControl? FaultControlOf(FaultSwitch faults, DataDirectory directory, ActorSystem system) =>
        ReferenceEquals(faults, FaultSwitch.Off)
            ? null
            : new FaultControl(faults, directory.FaultsFile, Akka.Event.Logging.GetLogger(system, typeof(FaultControl)));

    private static Exception Innermost(Exception e) => e.InnerException is { } inner ? Innermost(inner) : e;
}
