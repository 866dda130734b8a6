using System.Diagnostics;

namespace Checkpoint.Trials;

/// <summary>One run of a program that talks to a host's local socket.</summary>
/// <param name="Text">Its standard output, followed by its standard error.</param>
public sealed record ProgramRun(int ExitCode, string Text)
{
    public static async Task<ProgramRun> OfAsync(string socket, string[] command, CancellationToken cancel)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["CHECKPOINT_SOCKET"] = socket;
        using var process = Process.Start(start)!;
        var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(cancel), process.StandardError.ReadToEndAsync(cancel));
        await process.WaitForExitAsync(cancel);
        return new(process.ExitCode, string.Concat(texts));
    }
}
