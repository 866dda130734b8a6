namespace Checkpoint.Trials.Promises;

/// <summary>
/// What has to be right soon after the last fault. One look proves nothing: sections still expire, calls that timed out are done late, and the openers of a lost
/// host are counted for <c>reattach-grace</c>.
/// </summary>
public static class Rest
{
    public const string Judged = "at rest";
    public const string NotJudged = "not judged";

    /// <summary>Three times <c>reattach-grace</c>.</summary>
    private static readonly TimeSpan WrongMax = TimeSpan.FromSeconds(45);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    /// <summary>Looks until all is right, or every look for <see cref="WrongMax"/> was answered and wrong. A starved machine may cost a host its place meanwhile: that is no rest.</summary>
    /// <param name="look">Returns what is wrong, or null.</param>
    public static async Task JudgeAsync(Tally tally, Func<Task<string?>> look, CancellationToken cancel)
    {
        var wrong = new Stopwatch();
        for (var since = Stopwatch.StartNew(); since.Elapsed < Patience; await Task.Delay(Attempt.Pause + (since.Elapsed / 10), TimeProvider.System, cancel))
        {
            var isLast = wrong.Elapsed > WrongMax;
            string? fault = null;
            if (await Attempt.OnceAsync(async () => fault = await look()) != AisStatus.Ok)
            {
                wrong.Reset();
                continue;
            }

            wrong.Start();
            if (fault is null || isLast)
            {
                tally.Judged(Judged, fault);
                return;
            }
        }

        tally.Add(NotJudged);
    }
}
