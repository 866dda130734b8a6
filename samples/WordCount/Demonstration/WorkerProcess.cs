using System.Diagnostics;

namespace WordCount.Demonstration;

/// <summary>One worker as its own process; what it prints says how far it is.</summary>
public sealed class WorkerProcess : ChildProcess
{
    private readonly TimeProvider _clock;
    private readonly StreamWriter _log;
    private volatile WorkerState _state;

    private WorkerProcess(string name, string localHost, ProcessStartInfo start, DemonstrationOptions options, TimeProvider clock)
        : base(name, start, options.PidFile)
    {
        (_clock, LocalHost, _state) = (clock, localHost, new WorkerState(options.NativeWorker is null ? "" : localHost));
        _log = new StreamWriter(Path.Combine(options.Directory, $"{name}.log"), append: true) { AutoFlush = true };
        Reading = Task.WhenAll(ReadAsync(Process.StandardOutput), ReadAsync(Process.StandardError));
    }

    /// <summary>The host of the node that the worker runs on. A native worker knows no other.</summary>
    public string LocalHost { get; }

    public WorkerState State => _state;

    /// <summary>Ends with the process, when all it printed has been read.</summary>
    public Task Reading { get; }

    public static WorkerProcess Start(string name, DemonstrationOptions options, ClusterPorts ports, HostNode local, TimeProvider clock)
    {
        var start = options is { NativeWorker: { } program, CommandLine: { } commandLine } ? Native(program, commandLine, local) : Managed(ports, options);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        Add(start, "--name", name);
        Add(start, "--file", options.File);
        Add(start, "--piece", options.PieceName);
        Add(start, "--hold-file", options.HoldFile);
        return new WorkerProcess(name, local.Name, start, options, clock);
    }

    /// <summary>Its next acknowledged piece counts as its first.</summary>
    public void ForgetProgress()
    {
        lock (_log)
            _state = _state with { FirstAckedAt = 0 };
    }

    /// <summary>It finds a host by itself, and says which.</summary>
    private static ProcessStartInfo Managed(ClusterPorts ports, DemonstrationOptions options)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!, ["worker"]);
        foreach (var port in ports.All)
            Add(start, "--contact", $"127.0.0.1:{port}");
        start.Environment["CHECKPOINT_SECRET_FILE"] = HostNode.SecretFile(options);
        return start;
    }

    /// <summary>It is run where it is the active one, and says nothing elsewhere; then the command line does.</summary>
    private static ProcessStartInfo Native(string program, string commandLine, HostNode local)
    {
        var start = new ProcessStartInfo(commandLine, ["run", "--active", "wordcount", "--timeout", "10m", "--", program]);
        start.Environment["CHECKPOINT_SOCKET"] = local.Socket;
        return start;
    }

    private static void Add(ProcessStartInfo start, string name, string value)
    {
        start.ArgumentList.Add(name);
        start.ArgumentList.Add(value);
    }

    private async Task ReadAsync(StreamReader from)
    {
        while (await from.ReadLineAsync() is { } line)
        {
            lock (_log)
            {
                _state = _state.After(line, _clock.GetTimestamp());
                _log.WriteLine(line);
            }
        }
    }
}
