using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests;

/// <summary>A fact that is skipped on a machine that lacks something it needs.</summary>
public class NeedsFactAttribute : FactAttribute
{
    public const string Root = "root";
    public const string PostgreSql = "/usr/lib/postgresql";
    public const string Jemalloc = "/usr/share/doc/libjemalloc2";
    public const string Hiredis = "/usr/include/hiredis";

    /// <summary>A clone that has the commits of earlier releases.</summary>
    public const string History = "the git history";

    /// <param name="needs">Each is <see cref="Root"/>, <see cref="History"/>, an absolute path, or the name of a program on the PATH. " or " separates alternatives.</param>
    public NeedsFactAttribute(params string[] needs)
    {
        if (needs.Where(need => !need.Split(" or ").Any(IsMet)).ToList() is [_, ..] missing)
            Skip = $"needs {string.Join(" and ", missing)}";
    }

    private static bool IsMet(string need) => need == Root
        ? Environment.IsPrivilegedProcess
        : need == History ? Path.Exists(Repository.PathOf(".git")) && !File.Exists(Repository.PathOf(".git/shallow"))
        : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(directory => Path.Exists(Path.Combine(directory, need)));
}
