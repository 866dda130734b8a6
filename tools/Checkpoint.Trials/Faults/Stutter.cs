using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Faults;

/// <summary>Stops a process for 0.8 s of every 2 s.</summary>
public static class Stutter
{
    public static Task<BadLinks.Repair> BeginAsync(Action stop, Action resume)
    {
        var over = new CancellationTokenSource();
        var work = RunAsync(stop, resume, over.Token);
        return Task.FromResult<BadLinks.Repair>(() => over.EndAsync(work).AsTask());
    }

    private static async Task RunAsync(Action stop, Action resume, CancellationToken over)
    {
        while (true)
        {
            stop();
            await Task.Delay(TimeSpan.FromSeconds(0.8), TimeProvider.System, CancellationToken.None);
            resume();
            await Task.Delay(TimeSpan.FromSeconds(1.2), TimeProvider.System, over);
        }
    }
}
