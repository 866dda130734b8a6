using System.Globalization;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Processes;

/// <summary>A <see cref="HostProcess"/> whose output a test can wait for, and which does not outlive the test.</summary>
public sealed class HostUnderTest : IAsyncDisposable
{
    /// <summary>Generous: the machine may be busy with everything else. Waiting is by event, so a good run never takes it.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly HostProcess _host;
    private readonly ProcessLines _lines;

    /// <param name="redirections">See <see cref="HostProcess.StartWithPipes"/>.</param>
    public HostUnderTest(HostLaunch launch, string redirections)
    {
        _host = HostProcess.StartWithPipes(launch, redirections);
        _lines = new ProcessLines(_host.Process);
        _host.Process.BeginOutputReadLine();
        _host.Process.BeginErrorReadLine();
    }

    public string Name => _host.Name;

    /// <value>"host:port", as in the ready line.</value>
    public string Address => _host.Launch.Address;

    public int Pid => _host.Pid;

    public bool HasEnded => _host.HasExited;

    public IReadOnlyList<string> Log => _lines.Lines;

    /// <summary>By the file <c>ready</c>, for hosts whose output is elsewhere.</summary>
    public async Task ReadyFileAsync() => Assert.True(
        await _host.WaitForReadyFileAsync(Patience, CancellationToken.None),
        HasEnded ? $"{Name} has ended before it was ready" : $"{Name} is not ready within {Patience}");

    /// <returns>The fields of the ready line.</returns>
    public async Task<IReadOnlyDictionary<string, string>> ReadyAsync()
    {
        var line = await LineAsync("its ready line", line => line.StartsWith("ready ", StringComparison.Ordinal));
        return line.Split(' ').Skip(1).Select(field => field.Split('=', 2)).ToDictionary(field => field[0], field => field[1]);
    }

    public async Task<string> LineAsync(string what, Func<string, bool> matches)
    {
        try
        {
            return await _lines.FirstAsync(matches).WaitAsync(Patience);
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException)
        {
            throw new TimeoutException($"{Name} ({Pid}): no {what} within {Patience}: {e.Message}\n{Tail()}", e);
        }
    }

    public void Kill() => Signals.Send(Pid, Signal.Kill);

    public void Term() => Signals.Send(Pid, Signal.Term);

    /// <summary>Returns when the host has stopped. Its threads go on until one of them has taken the signal.</summary>
    public void Pause()
    {
        Signals.Send(Pid, Signal.Stop);
        if (!SpinWait.SpinUntil(IsStopped, Patience))
            throw new TimeoutException($"{Name} ({Pid}) has not stopped within {Patience}");
    }

    public void Resume() => Signals.Send(Pid, Signal.Cont);

    public void Hup() => Signals.Send(Pid, Signal.Hup);

    /// <summary>The exit code, 128 and the signal when it was killed; all its output has arrived by then.</summary>
    public async Task<int> ExitCodeAsync()
    {
        using var late = new CancellationTokenSource(Patience);
        try
        {
            return await _host.ExitCodeAsync(late.Token);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"{Name} ({Pid}) has not ended within {Patience}\n{Tail()}", e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _host.Process.Kill();
        await _host.Process.WaitForExitAsync();
        _host.Dispose();
    }

    public string Tail(int lines = 40) => string.Join('\n', Log.TakeLast(lines));

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Name} at {Address}");

    /// <summary>The host as it was built beside these tests, in the same configuration.</summary>
    public static string Assembly()
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var path = Repository.PathOf(Path.Combine("Checkpoint.Host", "bin", output.Parent!.Name, output.Name, "checkpointd.dll"));
        return File.Exists(path) ? path : throw new FileNotFoundException("build Checkpoint.Host first", path);
    }

    /// <summary>Makes it a program of its own, for who starts a <c>checkpointd</c>.</summary>
    /// <param name="launcher">Variables for it, and what starts it in its own place, as <c>prlimit --nofile=600</c>.</param>
    public static string Program(string path, string launcher = "") => Script(path, $"env {launcher} dotnet exec '{Assembly()}' \"$@\"");

    /// <summary>The same with the times of <see cref="TestTimes"/>, for commands that start hosts with settings of their own.</summary>
    public static string ProgramWithLongTimes(string path) =>
        Script(path, $"dotnet exec '{Assembly()}' \"$@\" --set {string.Join(" --set ", TestTimes.Settings)}");

    /// <summary>The signal reaches all threads at once when the first has taken it, and the main thread is one of them.</summary>
    private bool IsStopped()
    {
        var stat = File.ReadAllText($"/proc/{Pid}/stat");
        var state = stat[stat.LastIndexOf(')') + 2];
        return state is 'T' or 't' or 'Z';
    }

    private static string Script(string path, string command)
    {
        File.WriteAllText(path, $"#!/bin/sh\nexec {command}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return path;
    }
}
