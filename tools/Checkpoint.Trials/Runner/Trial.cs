namespace Checkpoint.Trials;

/// <summary>
/// The runner of all trials. A scenario starts hosts and writers, injects faults, and tells the report what it finds. However the
/// scenario ends, the runner ends all that it has started, and prints the report. This file has the life of a run, Trial.Hosts.cs the
/// hosts and their faults, and Trial.Writers.cs the load.
/// </summary>
public abstract partial class Trial(TrialOptions options)
{
    protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Stack<object> _owned = new();

    protected TrialOptions Options => options;

    protected CancellationToken Cancel => options.Cancel;

    /// <summary>The command line of this build.</summary>
    protected string Tool => options.Text("tool");

    protected Random Random { get; } = new(options.Number("seed"));

    protected TrialReport Report { get; } = new(options.Output);

    /// <summary>The last line of the output, if there is one.</summary>
    protected virtual string? Summary => null;

    /// <exception cref="FormatException">An option is wrong.</exception>
    public async Task<TrialReport> RunAsync()
    {
        try
        {
            await ScopeAsync(RunScenarioAsync);
        }
        catch (Exception failure) when (failure is TrialException or IOException or CheckpointException or TimeoutException or OperationCanceledException)
        {
            Report.Fault($"broken off: {(Cancel.IsCancellationRequested ? "interrupted" : failure.Message)}");
        }

        Report.PrintSamples();
        if (Summary is { } summary)
            Report.Say(summary);
        return Report;
    }

    protected abstract Task RunScenarioAsync();

    /// <summary>The end of the innermost scope disposes of it, before all that was owned earlier.</summary>
    protected T Own<T>(T resource)
        where T : class
    {
        _owned.Push(resource);
        return resource;
    }

    protected async Task ScopeAsync(Func<Task> work)
    {
        var outer = _owned.Count;
        try
        {
            await work();
        }
        finally
        {
            await ReleaseAsync(outer);
        }
    }

    /// <summary>Runs each step in a scope of its own, and names it in its faults.</summary>
    protected Task StepAsync(string name, Func<Task> work)
    {
        Report.Step = name;
        return ScopeAsync(work);
    }

    protected Task PauseAsync(TimeSpan time) => Task.Delay(time, TimeProvider.System, Cancel);

    protected Task PauseAsync(double seconds) => PauseAsync(TimeSpan.FromSeconds(seconds));

    protected Task ForAsync(int from, int to, int atOnce, Func<int, CancellationToken, ValueTask> call) =>
        Parallel.ForAsync(from, to, new ParallelOptions { MaxDegreeOfParallelism = atOnce, CancellationToken = Cancel }, call);

    protected static async Task<double> SecondsOfAsync(Func<Task> work)
    {
        var since = Stopwatch.StartNew();
        await work();
        return since.Elapsed.TotalSeconds;
    }

    /// <summary>A client whose end throws must not leave hosts running.</summary>
    private async Task ReleaseAsync(int keep)
    {
        if (_owned.Count == keep)
            return;
        try
        {
            var resource = _owned.Pop();
            if (resource is IAsyncDisposable asynchronous)
                await asynchronous.DisposeAsync();
            else
                ((IDisposable)resource).Dispose();
        }
        finally
        {
            await ReleaseAsync(keep);
        }
    }
}
