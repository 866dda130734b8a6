using System.Collections.Concurrent;
using System.Diagnostics;

namespace Checkpoint.Trials.Restarts;

/// <summary>Loops that compute all the time, and an idle process (<c>stops.c</c>) that tells when the machine did not even let that one run.</summary>
public sealed class BusyMachine : IDisposable
{
    private readonly RestartOptions _options;
    private readonly List<Process> _processes = [];
    private readonly ConcurrentQueue<string> _stops = new();

    public BusyMachine(RestartOptions options)
    {
        _options = options;
        var idle = Start(new ProcessStartInfo(Path.Combine(options.Programs, "stops")) { RedirectStandardInput = true, RedirectStandardOutput = true });
        idle.OutputDataReceived += (_, line) =>
        {
            if (line.Data is { } stop)
                _stops.Enqueue(stop);
        };
        idle.BeginOutputReadLine();
    }

    public void Begin()
    {
        for (var i = 0; i < _options.BusyLoops; i++)
            Start(new ProcessStartInfo("/bin/sh", ["-c", "while :; do :; done"]));
    }

    /// <summary>Stops of more than a second since the last call of this.</summary>
    public IReadOnlyList<string> TakeStops()
    {
        List<string> stops = [];
        while (_stops.TryDequeue(out var stop))
            stops.Add(stop);
        return stops;
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            process.Dispose();
        }
    }

    private Process Start(ProcessStartInfo start)
    {
        var process = Process.Start(start)!;
        _processes.Add(process);
        return process;
    }
}
