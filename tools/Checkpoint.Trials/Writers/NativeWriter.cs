namespace Checkpoint.Trials.Writers;

/// <summary><c>writer.c</c> at one host or relay: a program of the C library, which has no other socket to go to.</summary>
public sealed class NativeWriter(string name, TrialHost host, TrialReport report) : Writer(name, report), IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private ChildProgram? _program;

    public override string HostName => host.Name;

    public async Task StartAsync(string program, params string[] mode)
    {
        _program = new ChildProgram(["env", $"CHECKPOINT_SOCKET={host.Socket}", program, $"safCkpt={Name}", .. mode], Intercept);
        await _program.ReadLineAsync(Patience);
    }

    /// <summary>Waits until each of its threads has had one more write acknowledged.</summary>
    public Task ProgressAsync() => _program!.AskAsync("progress", Patience);

    public override async Task<Gap> TakeGapAsync()
    {
        var answer = await _program!.AskAsync("gap", Patience);
        var numbers = answer.Split(' ')[1..].Select(double.Parse).ToList();
        var until = TimeProvider.System.GetUtcNow().AddSeconds(-numbers[2]);
        return new Gap(TimeSpan.FromSeconds(numbers[0]), (int)numbers[1], until, TimeSpan.FromSeconds(numbers[3]));
    }

    public override async Task EndAsync()
    {
        var exitCode = await _program!.EndAsync(Patience);
        if (exitCode != 0)
            Report.Fault($"{Name} has ended with {exitCode}");
    }

    public void Dispose() => _program?.Dispose();

    private bool Intercept(string line)
    {
        var words = line.Split(' ');
        if (words is ["writes"] or ["gap", ..])
            return false;
        if (words is ["error", var call, var code, "after", var seconds])
            Failed(new FailedCall(call, Enum.Parse<AisStatus>(code), double.Parse(seconds)));
        else if (words[0] == "slow")
            WasSlow(words[1], double.Parse(words[2]));
        else
            Report.Fault($"{Name}: {line}");
        return true;
    }
}
