using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Configuration;
using Checkpoint.Client;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Lifecycle;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Checkpoint.Hosting;

/// <summary>
/// A host of the service inside this application: the same as <c>checkpointd</c>, with an actor system of its own. One that the others left out, since the
/// application stood still for too long, starts again by itself and is filled anew. It never ends the process.
/// <code>
///   StartAsync --ready--> serving --DisposeAsync--> it hands over what it orders, and leaves
///                  ^         `-- left out, or a part of it failed: another start after a pause
///                  `---------------'
/// </code>
/// </summary>
public sealed class CheckpointHost : IAsyncDisposable
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);

    /// <summary>For the end of an actor system that hangs; one that is still there then is left behind.</summary>
    private static readonly TimeSpan AbortPatience = TimeSpan.FromSeconds(5);

    private readonly HostOrders _orders = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _leaving = new();
    private readonly HostConfiguration _configuration;
    private readonly Func<HostConfiguration> _load;
    private readonly ApplicationLog _log;
    private readonly HostDirectory _directory;
    private readonly ReservedPort? _port;
    private readonly Task _running;
    private volatile HostLife? _life;
    private int _isDisposed;

    private CheckpointHost(CheckpointHostOptions options, ILoggerFactory loggers)
    {
        _port = options.Port == 0 ? new ReservedPort(options.Hostname) : null;
        options = options.WithPort(_port?.Number ?? options.Port);
        _directory = new HostDirectory(options);
        try
        {
            Address = string.Create(CultureInfo.InvariantCulture, $"{options.Hostname}:{options.Port}");
            _load = () => HostText.Read(options, _directory);
            _configuration = _load();
        }
        catch (ConfigurationFaultsException e)
        {
            FreeResources();
            throw new CheckpointHostException($"{e.Faults.Count} error(s) in the configuration: {string.Join("; ", e.Faults)}", e);
        }

        _log = new ApplicationLog(loggers, options.NodeName);
        if (_directory.OthersOfNewDefault is [_, ..] others)
            _log.Write(new Warning(null, typeof(CheckpointHost), $"This host starts empty, in {_configuration.Options.DataDirectory}. "
                + $"If the application was moved or its NodeName changed, set DataDirectory to its old one: {string.Join(", ", others)}"));
        _running = Task.Run(RunAsync);
    }

    /// <summary>Where other hosts and clients reach it, as <c>127.0.0.1:4711</c>: one of their seeds or contact points.</summary>
    public string Address { get; }

    /// <summary>For programs of this machine: .NET, C and the command line.</summary>
    public string SocketPath => _configuration.Options.SocketPath;

    /// <summary>For a client in this application: it talks to this host alone.</summary>
    public CheckpointClientOptions ClientOptions => new() { Transport = ClientTransport.Socket, SocketPath = SocketPath };

    /// <summary>Starts a host and waits until it is ready: it has joined, and holds every checkpoint.</summary>
    /// <param name="options">Null: a temporary host, for trials and tests.</param>
    /// <param name="log">Where its log goes; by default nowhere.</param>
    /// <exception cref="CheckpointHostException">It cannot start: a wrong configuration, a port in use, or nobody lets it in within <c>checkpoint.startup-timeout</c> (60 s).</exception>
    /// <exception cref="PlatformNotSupportedException">This is not Linux.</exception>
    public static async Task<CheckpointHost> StartAsync(CheckpointHostOptions? options = null, ILoggerFactory? log = null, CancellationToken cancel = default)
    {
        var host = Begin(options, log);
        await host.UntilReadyAsync(cancel).ConfigureAwait(false);
        return host;
    }

    internal static CheckpointHost Begin(CheckpointHostOptions? options, ILoggerFactory? log)
    {
        if (!OperatingSystem.IsLinux())
            throw new PlatformNotSupportedException("a host of the Checkpoint Service needs Linux; a client does not");
        return new CheckpointHost(options ?? new() { IsTemporary = true }, log ?? NullLoggerFactory.Instance);
    }

    /// <summary>Ends the host if it does not become ready.</summary>
    internal async Task UntilReadyAsync(CancellationToken cancel)
    {
        try
        {
            await _ready.Task.WaitAsync(cancel).ConfigureAwait(false);
        }
        catch
        {
            await DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Asks the host, which may take half a second.</summary>
    /// <returns>One line; null: it serves and has everything.</returns>
    public string? WhyNotReady() => _life?.WhyNotReady() ?? (_running.IsCompleted ? "it has left" : _life is null ? "it starts again after a pause" : null);

    /// <returns>One line when the host serves from memory because its store fails, or when commits are stuck; else null.</returns>
    internal string? WhyDegraded() => _life?.WhyDegraded();

    /// <summary>For a liveness probe. A host that starts, leaves, or waits for peers or the journal is live: it may have the last replica.</summary>
    /// <returns>One line when the host hangs, and only a restart of the application helps; else null.</returns>
    public string? WhyNotLive() => _life?.WhyNotLive();

    /// <summary>The host leaves: the others go on with what it has ordered. Takes <c>checkpoint.shutdown-timeout</c> (40 s) at most.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            await _running.ConfigureAwait(false);
            return;
        }

        _orders.Leave("its application stops");
        await _leaving.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        FreeResources();
    }

    private async Task RunAsync()
    {
        for (var pause = PauseMin; ; pause = pause * 2 < PauseMax ? pause * 2 : PauseMax)
        {
            var began = Stopwatch.GetTimestamp();
            var why = await LiveAsync().ConfigureAwait(false);
            if (_orders.IsLeaving || _ready.TrySetException(new CheckpointHostException(why + _directory.Advice)))
                break; // One that has never been ready is not tried again: the application is told, and decides.
            if (Stopwatch.GetElapsedTime(began) > PauseMax)
                pause = PauseMin;
            _log.Write(new Warning(null, typeof(CheckpointHost), $"the host has ended, another start follows in {pause.TotalSeconds:0} s: {why}"));
            await Task.Delay(pause, TimeProvider.System, _leaving.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_orders.IsLeaving)
                break;
        }

        _ready.TrySetCanceled();
    }

    /// <returns>Why it has ended.</returns>
    private async Task<string> LiveAsync()
    {
        var hangs = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var owner = new HostOwner(_orders, _load, _ => _log, OnReady, (why, system) => _ = EndAsync(why, system, hangs), _ => null);
        try
        {
            _life = new HostLife(EmbeddedHost.WithOwnThreads(_configuration), owner, EmbeddedHost.Clock);
            var life = _life.RunAsync();
            return await Task.WhenAny(life, hangs.Task).ConfigureAwait(false) == life ? (await life.ConfigureAwait(false)).Why : await hangs.Task.ConfigureAwait(false);
        }
        catch (Exception e) // Whatever ends a host does not end its application, which is told.
        {
            _log.Write(new Error(e, null, typeof(CheckpointHost), "the host has failed"));
            return e.Message;
        }
        finally
        {
            _life = null;
        }

        void OnReady(string line)
        {
            _log.Write(new Info(null, typeof(CheckpointHost), line));
            _ready.TrySetResult();
        }
    }

    /// <summary>Reads the configuration again, as SIGHUP does for <c>checkpointd</c>.</summary>
    internal void Reload() => _orders.Reload();

    private async Task EndAsync(string why, ActorSystem system, TaskCompletionSource<string> hangs)
    {
        _log.Write(new Error(null, null, typeof(CheckpointHost), why));
        ((ExtendedActorSystem)system).Abort();
        await Task.Delay(AbortPatience, TimeProvider.System).ConfigureAwait(false);
        hangs.TrySetResult(why);
    }

    private void FreeResources()
    {
        _port?.Dispose();
        _directory.Dispose();
    }
}
