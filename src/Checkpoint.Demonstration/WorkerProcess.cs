using System.Diagnostics;
using System.Net;

namespace Checkpoint.Demonstration;

/// <summary>One worker as its own process; what it prints says how far it is.</summary>
public sealed class WorkerProcess
{
    private readonly Process _process;
    private readonly TimeProvider _clock;
    private readonly StreamWriter _log;
    private volatile WorkerState _state;

    private WorkerProcess(string name, string localHost, ProcessStartInfo start, DemonstrationOptions options, TimeProvider clock)
    {
        (Name, _process) = (name, Process.Start(start)!);
        PidFile.Append(options.PidFile, Pid, name);
        (_clock, LocalHost, _state) = (clock, localHost, new WorkerState(options.NativeWorker is null ? "" : localHost));
        _log = new StreamWriter(Path.Combine(options.Directory, $"{name}.log"), append: true) { AutoFlush = true };
        Reading = Task.WhenAll(ReadAsync(_process.StandardOutput), ReadAsync(_process.StandardError));
    }

    public string Name { get; }

    public int Pid => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>Of one that has exited.</summary>
    public int ExitCode => _process.ExitCode;

    /// <summary>The host of the node that the worker runs on. A native worker knows no other.</summary>
    public string LocalHost { get; }

    public WorkerState State => _state;

    /// <summary>Ends with the process, when all it printed has been read.</summary>
    public Task Reading { get; }

    public static WorkerProcess Start(string name, DemonstrationOptions options, IReadOnlyList<DnsEndPoint> hosts, HostLaunch local, TimeProvider clock)
    {
        var start = options is { NativeWorker: { } program, CommandLine: { } commandLine } ? Native(program, commandLine, local) : Managed(hosts, options);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.KillOnParentExit = true;
        Add(start, "--name", name);
        Add(start, "--file", options.File);
        Add(start, "--piece", options.PieceName);
        Add(start, "--hold-file", options.HoldFile);
        return new WorkerProcess(name, local.Name, start, options, clock);
    }

    /// <summary>SIGKILL.</summary>
    public void Kill() => _process.Kill();

    /// <summary>Its next acknowledged piece counts as its first.</summary>
    public void ForgetProgress()
    {
        lock (_log)
            _state = _state with { FirstAckedAt = 0 };
    }

    /// <summary>It finds a host by itself, and says which.</summary>
    private static ProcessStartInfo Managed(IReadOnlyList<DnsEndPoint> hosts, DemonstrationOptions options)
    {
        var start = DotNetProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, nameof(WordCount)), ["worker"]);
        foreach (var host in hosts)
            Add(start, "--contact", $"{host.Host}:{host.Port}");
        start.Environment["CHECKPOINT_SECRET_FILE"] = options.SecretFile;
        return start;
    }

    /// <summary>It is run where it is the active one, and says nothing elsewhere; then the command line does.</summary>
    private static ProcessStartInfo Native(string program, string commandLine, HostLaunch local)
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
