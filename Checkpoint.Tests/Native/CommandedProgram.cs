using System.Diagnostics;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Native;

/// <summary>A running C program that makes the calls that a test names (Checkpoint.Native/tests/commands.c).</summary>
internal sealed class CommandedProgram : IDisposable
{
    private readonly Process _process;

    private CommandedProgram(string socket)
    {
        var start = new ProcessStartInfo(NativeBuild.PathOf("commands")) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.KillOnParentExit = true;
        start.Environment["CHECKPOINT_SOCKET"] = socket;
        _process = Process.Start(start)!;
    }

    /// <summary>Starts it, and opens its checkpoint.</summary>
    public static async Task<CommandedProgram> OpenAsync(string socket)
    {
        var program = new CommandedProgram(socket);
        await program.DoAsync("open");
        return program;
    }

    /// <returns>What the call has printed, and its AIS code behind an arrow.</returns>
    public async Task<string?> CallAsync(string command)
    {
        await _process.StandardInput.WriteLineAsync(command);
        return await _process.StandardOutput.ReadLineAsync().WaitAsync(HostUnderTest.Patience);
    }

    /// <summary>Each call must succeed, and print nothing else.</summary>
    public async Task DoAsync(params string[] commands)
    {
        foreach (var command in commands)
            Assert.Equal($"{command}: -> 1", $"{command}: {await CallAsync(command)}");
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }
}
