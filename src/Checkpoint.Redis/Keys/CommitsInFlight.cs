namespace Checkpoint.Redis;

/// <summary>The commits that the queue of a database has not waited for, with the keys that they change. Not thread-safe.</summary>
internal sealed class CommitsInFlight
{
    /// <summary>More commits in flight are no faster, and more commands would wait for a key in one of them.</summary>
    public const int CountMax = 3;

    private readonly List<(Task Commit, HashSet<SectionId> Changed)> _commits = [];

    public bool HasRoom => _commits.Count(static entry => !entry.Commit.IsCompleted) < CountMax;

    public void Add(Task commit, IEnumerable<SectionId> changed)
    {
        _commits.RemoveAll(static entry => entry.Commit.IsCompleted);
        _commits.Add((commit, [.. changed]));
    }

    /// <summary>Ends when all have ended, in whatever way.</summary>
    public async Task EndedAsync() =>
        await Task.WhenAll(_commits.ConvertAll(static entry => entry.Commit)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>
    /// The last commit that changes one of these keys; null if there is none. A commit that reads the key would conflict with it. One that
    /// writes the key could be overwritten by it, because the session repeats each refused commit by itself.
    /// </summary>
    public Task? LastChanging(IEnumerable<SectionId> ids)
    {
        for (var index = _commits.Count - 1; index >= 0; index--)
        {
            var (commit, changed) = _commits[index];
            if (!commit.IsCompleted && changed.Overlaps(ids))
                return commit;
        }

        return null;
    }
}
