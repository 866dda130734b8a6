namespace WordCount.Demonstration;

/// <summary>The three hosts. Like a service manager it restarts one that ends unplanned: on a starved machine hosts are evicted, or miss their start-up limit.</summary>
public sealed class HostGroup(DemonstrationOptions options, Action<string> say)
{
    public const int Size = 3;

    /// <summary>The exit code of checkpointd that no restart cures.</summary>
    private const int BadConfiguration = 2;

    /// <summary>Null where a host is not meant to run.</summary>
    private readonly HostNode?[] _hosts = new HostNode?[Size];

    public ClusterPorts Ports { get; } = new(Size);

    /// <summary>Those that are meant to run.</summary>
    public IReadOnlyList<HostNode> Running => [.. _hosts.OfType<HostNode>()];

    public HostNode? Find(string name) => Running.FirstOrDefault(host => host.Name == name);

    /// <returns>The names of those that it has started.</returns>
    public IReadOnlyList<string> StartMissing() =>
        [.. Enumerable.Range(0, Size).Where(index => _hosts[index] is null).Select(index => (_hosts[index] = HostNode.Start(options, Ports, index)).Name)];

    /// <summary>From now on this host is not restarted.</summary>
    public void Release(HostNode host) => _hosts[Array.IndexOf(_hosts, host)] = null;

    /// <returns>How many it has restarted.</returns>
    /// <exception cref="InvalidOperationException">One refuses its configuration.</exception>
    public int RestartEnded()
    {
        var ended = Running.Where(host => host.HasExited).ToList();
        foreach (var host in ended)
        {
            if (host.ExitCode == BadConfiguration)
                throw new InvalidOperationException($"{host.Name} refuses its configuration; the end of {host.LogFile}:\n{host.Tail()}");
            say($"{host.Name} ended with {host.ExitCode}; it is restarted");
            var index = Array.IndexOf(_hosts, host);
            _hosts[index] = HostNode.Start(options, Ports, index);
            host.Dispose();
        }

        return ended.Count;
    }
}
