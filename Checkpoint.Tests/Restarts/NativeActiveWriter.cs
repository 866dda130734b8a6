using System.Diagnostics;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Restarts;

/// <summary>One process of <c>active_writer.c</c>.</summary>
internal sealed class NativeActiveWriter : IDisposable
{
    private readonly Process _process;
    private readonly ProcessLines _lines;
    private int _checks;

    private NativeActiveWriter(string program, string socket, string name, int majorVersion)
    {
        _process = new Process
        {
            StartInfo = new ProcessStartInfo(program, [name, $"{majorVersion}"])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                KillOnParentExit = true,
                Environment = { ["CHECKPOINT_SOCKET"] = socket },
            },
        };
        _lines = new ProcessLines(_process);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Returns when it writes.</summary>
    public static async Task<NativeActiveWriter> StartAsync(HostCluster cluster, string socket, string name, int majorVersion = 2)
    {
        var program = Path.Combine(cluster.Directory, "active_writer");
        if (!File.Exists(program))
            await NativeBuild.CompileAsync(program, Repository.PathOf("Checkpoint.Tests/Restarts/active_writer.c"), "-lSaCkpt");
        var writer = new NativeActiveWriter(program, socket, name, majorVersion);
        Assert.Equal("missing 0", await writer.CheckAsync());
        return writer;
    }

    /// <returns>"missing N" after one more write, or "error N" if the program has ended.</returns>
    public async Task<string> CheckAsync()
    {
        var start = $"check {++_checks} ";
        var answer = _lines.FirstAsync(line => line.StartsWith(start, StringComparison.Ordinal) || IsError(line));
        if (!answer.IsCompleted)
            await _process.StandardInput.WriteLineAsync(start.TrimEnd());
        return (await answer.WaitAsync(HostUnderTest.Patience)).Replace(start, "", StringComparison.Ordinal);
    }

    /// <summary>Waits until it has ended by itself.</summary>
    public Task<string> ErrorAsync() => _lines.FirstAsync(IsError).WaitAsync(HostUnderTest.Patience);

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private static bool IsError(string line) => line.StartsWith("error ", StringComparison.Ordinal);
}
