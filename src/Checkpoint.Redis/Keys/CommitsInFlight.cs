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

    /// <summary>The last commit that changes a key of these conditions, and so would make them fail; null if there is none.</summary>
    public Task? LastChanging(IReadOnlyList<SectionCondition> conditions)
    {
        for (var index = _commits.Count - 1; index >= 0; index--)
        {
            var (commit, changed) = _commits[index];
            if (!commit.IsCompleted && conditions.Any(condition => changed.Contains(condition.Id)))
                return commit;
        }

        return null;
    }
}
