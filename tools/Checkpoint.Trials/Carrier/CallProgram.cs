namespace Checkpoint.Trials.Carrier;

/// <summary>A running program that takes commands as <c>calls.h</c> describes. Disposing of this kills it.</summary>
public abstract class CallProgram(TrialHost node) : IDisposable
{
    /// <summary>The first read of a large checkpoint takes over ten minutes where the actives keep all cores busy.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);

    private ChildProgram? _program;

    /// <summary>The host or relay on its machine.</summary>
    public TrialHost Node => node;

    protected ChildProgram Program => _program ?? throw new InvalidOperationException("The program has not been started.");

    /// <exception cref="TrialException">The program has failed, or does not answer.</exception>
    public async Task AskAsync(string command) => Expect(await Program.AskAsync(command, Patience));

    public void Dispose()
    {
        _program?.Dispose();
        GC.SuppressFinalize(this);
    }

    protected async Task LaunchAsync(string[] command)
    {
        _program = new ChildProgram(["env", $"CHECKPOINT_SOCKET={node.Socket}", .. command], line => Take(line.Split(' ')));
        Expect(await _program.ReadLineAsync(Patience));
    }

    /// <returns>False if the line is an answer, and no data.</returns>
    protected abstract bool Take(string[] words);

    private void Expect(string answer)
    {
        if (answer != "done")
            throw new TrialException($"{Program}: {answer}");
    }
}
