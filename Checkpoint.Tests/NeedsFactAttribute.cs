namespace Checkpoint.Tests;

/// <summary>A fact that is skipped on a machine that lacks something it needs.</summary>
public class NeedsFactAttribute : FactAttribute
{
    public const string Root = "root";
    public const string PostgreSql = "/usr/lib/postgresql";
    public const string Jemalloc = "/usr/share/doc/libjemalloc2";
    public const string Hiredis = "/usr/include/hiredis";
    public const string Checkout = "a git checkout";

    /// <summary>A clone that has the commits of earlier releases.</summary>
    public const string History = "the git history";

    /// <param name="needs">See <see cref="Needs"/>. " or " separates alternatives.</param>
    public NeedsFactAttribute(params string[] needs)
    {
        Needed = needs;
        Skip = Needs.Unmet(needs);
    }

    public IReadOnlyList<string> Needed { get; }
}
