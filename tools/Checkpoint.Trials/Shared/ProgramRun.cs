namespace Checkpoint.Trials;

/// <summary>One run of a program that may talk to a host's local socket.</summary>
/// <param name="Text">Its standard output, followed by its standard error.</param>
public sealed record ProgramRun(int ExitCode, string Text)
{
    public static async Task<ProgramRun> OfAsync(string socket, string[] command, CancellationToken cancel)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["CHECKPOINT_SOCKET"] = socket;
        start.KillOnParentExit = true;
        var run = await Process.RunAndCaptureTextAsync(start, cancel);
        return new(run.ExitStatus.ExitCode, run.StandardOutput + run.StandardError);
    }

    /// <exception cref="TrialException">Its exit code is not 0.</exception>
    public static async Task<string> TextOfAsync(string socket, string[] command, CancellationToken cancel)
    {
        var run = await OfAsync(socket, command, cancel);
        return run.ExitCode == 0 ? run.Text.Trim() : throw new TrialException($"{string.Join(' ', command)}: {run}");
    }
}
