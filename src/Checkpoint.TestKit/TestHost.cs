using Akka.Actor;
using Checkpoint.Actors.Node;
using Checkpoint.Client;
using Checkpoint.Protocol;

namespace Checkpoint.Testing;

/// <summary>One host of a <see cref="TestCluster"/>. It keeps its name and its address through restarts.</summary>
public sealed class TestHost
{
    internal const string Hostname = "127.0.0.1";

    private volatile HostSystem _current;

    internal TestHost(TestCluster cluster, string name, int port)
    {
        (Cluster, Name, Port) = (cluster, name, port);
        _current = new HostSystem(this, cluster);
    }

    /// <summary>A, B, C and so on. It is the <see cref="ICheckpointClient.HostName"/> of the clients that this host serves.</summary>
    public string Name { get; }

    /// <summary>False after a kill or a stop, and after the other hosts have evicted it.</summary>
    public bool IsRunning => _current.IsRunning;

    /// <summary>For an application on this host's machine. It uses the local socket, and has no service while this host is away.</summary>
    public string ConnectionString => TestCluster.ConnectionStringOf(("Transport", "Socket"), ("SocketPath", SocketPath));

    /// <summary>The same as <see cref="ConnectionString"/>.</summary>
    public CheckpointClientOptions ClientOptions => CheckpointClientOptions.Parse(ConnectionString);

    internal TestCluster Cluster { get; }

    internal int Port { get; }

    internal string SocketPath => Cluster.PathOf($"{Name}.sock");

    internal HostSystem Current => _current;

    internal CheckpointNode Node => _current.Node;

    internal ActorSystem System => _current.System;

    internal Address Address => _current.Address;

    internal HostId Id => Node.Services.Self;

    private bool IsEvicted =>
        Cluster.Hosts.Select(other => other.Current.Views).Any(views => views.Number > _current.Views.Number && !views.Hosts.Contains(Id));

    /// <summary>Ends the host as a crash does. Its ports close, so the other hosts notice it at once.</summary>
    public Task KillAsync() => _current.KillAsync();

    /// <summary>Ends the host as SIGTERM does. It hands over its checkpoints and its clients, and leaves the cluster.</summary>
    public Task StopAsync() => _current.StopAsync();

    /// <summary>Stops the host if it runs, and starts it again. Then waits until it serves and holds every checkpoint.</summary>
    /// <exception cref="InvalidOperationException">It is cut off from all hosts that run.</exception>
    /// <exception cref="TimeoutException">It is not ready within a minute.</exception>
    public async Task RestartAsync()
    {
        // An evicted host has nothing to hand over, and its leave would wait for hosts that no longer answer it.
        if (!IsEvicted)
            await StopAsync().ConfigureAwait(false);
        using var late = new CancellationTokenSource(TestCluster.Patience);
        try
        {
            // The other hosts may remove the new actor system together with the old one. A real host then starts again too.
            do
            {
                await KillAsync().ConfigureAwait(false);
                await Cluster.RejoinAsync(this, () => _current = new HostSystem(this, Cluster)).ConfigureAwait(false);
            }
            while (!await _current.BecomesReadyAsync().WaitAsync(late.Token).ConfigureAwait(false) && !late.IsCancellationRequested);
            late.Token.ThrowIfCancellationRequested();
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"host {Name} is not ready within {TestCluster.Patience}: does it reach a majority?", e);
        }
    }

    /// <summary>Its name and its address.</summary>
    public override string ToString() => $"{Name} ({Hostname}:{Address.Port})";
}
