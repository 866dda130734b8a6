using System.Diagnostics;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Cli;

/// <summary>The command line as a process of its own.</summary>
public sealed class CliProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly Task _error;
    private volatile string _errorSoFar = "";

    private CliProcess(Process process)
    {
        _process = process;
        _error = ReadErrorAsync();
    }

    public int Pid => _process.Id;

    /// <summary>Text as it comes.</summary>
    public StreamReader Out => _process.StandardOutput;

    /// <summary>What has come of its standard error.</summary>
    public string ErrorSoFar => _errorSoFar;

    /// <summary>As it was built beside the tests, not ReadyToRun.</summary>
    public static CliProcess StartBuilt(params string[] arguments) =>
        Start("dotnet", ["exec", Path.Combine(AppContext.BaseDirectory, "checkpoint.dll"), .. arguments]);

    /// <summary>The same below a shell, whose <paramref name="script"/> calls it as <c>"$@"</c>, with its streams as the script says.</summary>
    public static CliProcess StartIn(string script, params string[] arguments) =>
        Start("bash", ["-c", script, "bash", "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "checkpoint.dll"), .. arguments]);

    /// <summary>Makes a copy of it that everybody may read.</summary>
    /// <returns>The words that call the copy.</returns>
    public static string[] CopyTo(string directory)
    {
        foreach (var file in (string[])
            ["checkpoint.dll", "checkpoint.runtimeconfig.json", "System.CommandLine.dll", "Checkpoint.Abstractions.dll", "Checkpoint.Protocol.dll", "Checkpoint.Client.dll"])
            File.Copy(Path.Combine(AppContext.BaseDirectory, file), Path.Combine(directory, file));
        return ["dotnet", "exec", Path.Combine(directory, "checkpoint.dll")];
    }

    /// <summary>A copy of it, as <see cref="OtherUser"/>.</summary>
    public static CliProcess StartAsOther(string directory, params string[] arguments)
    {
        string[] call = [.. CopyTo(directory), .. arguments];
        return OtherUser.IsRoot
            ? Start("setpriv", [$"--reuid={OtherUser.Id}", $"--regid={OtherUser.Id}", "--clear-groups", "--pdeathsig=keep", "--", .. call])
            : Start(call[0], call[1..]);
    }

    /// <summary>The wrapper at the root, as an operator calls it.</summary>
    public static CliProcess StartWrapper(params string[] arguments) => Start(Repository.PathOf("checkpoint"), arguments);

    /// <summary>Waits for its end.</summary>
    public async Task<(int ExitCode, string Out, string Error)> EndAsync(TimeSpan? patience = null)
    {
        using var late = new CancellationTokenSource(patience ?? HostUnderTest.Patience);
        var output = await _process.StandardOutput.ReadToEndAsync(late.Token);
        await _process.WaitForExitAsync(late.Token);
        await _error;
        return (_process.ExitCode, output, _errorSoFar);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private async Task ReadErrorAsync()
    {
        var error = _process.StandardError;
        var buffer = new char[4096];
        for (var count = await error.ReadAsync(buffer); count > 0; count = await error.ReadAsync(buffer))
            _errorSoFar += new string(buffer, 0, count);
    }

    private static CliProcess Start(string program, string[] arguments)
    {
        var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            KillOnParentExit = true,
            RedirectStandardInput = true,
        })!;
        process.StandardInput.Close();
        return new CliProcess(process);
    }
}
