using System.Diagnostics;

namespace Checkpoint.Tests.Processes;

/// <summary>One process of <see cref="ChildProgram"/>.</summary>
internal sealed class ChildApplication : IDisposable
{
    private readonly Process _process;
    private readonly ProcessLines _lines;
    private int _commands;

    /// <param name="settings">Its configuration, as <c>Checkpoint:Transport=Tcp</c>.</param>
    /// <param name="variables">Added to its environment.</param>
    public ChildApplication(IEnumerable<string> settings, params (string Name, string Value)[] variables)
        : this([], settings, variables)
    {
    }

    /// <param name="launcher">As <see cref="HostCluster.Launcher"/>.</param>
    public ChildApplication(IReadOnlyList<string> launcher, IEnumerable<string> settings, params (string Name, string Value)[] variables)
    {
        string[] command = [.. launcher, "dotnet", "exec", typeof(ChildProgram).Assembly.Location, .. settings];
        _process = new Process
        {
            StartInfo = new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                KillOnParentExit = true,
            },
        };
        foreach (var (name, value) in variables)
            _process.StartInfo.Environment[name] = value;
        _lines = new ProcessLines(_process);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int Pid => _process.Id;

    public IReadOnlyList<string> Lines => _lines.Lines;

    /// <returns>The command's result.</returns>
    public async Task<string> RunAsync(string command)
    {
        var line = $"{++_commands} {command}";
        await _process.StandardInput.WriteLineAsync(line);
        return (await LineAsync($"{line} = "))[(line.Length + 3)..];
    }

    /// <summary>Waits for the first line that starts so.</summary>
    public async Task<string> LineAsync(string start)
    {
        try
        {
            return await _lines.FirstAsync(line => line.StartsWith(start, StringComparison.Ordinal)).WaitAsync(HostUnderTest.Patience);
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException)
        {
            throw new TimeoutException($"no line '{start}' from {_process.StartInfo.ArgumentList[2]}: {e.Message}\n{string.Join('\n', Lines.TakeLast(40))}", e);
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
