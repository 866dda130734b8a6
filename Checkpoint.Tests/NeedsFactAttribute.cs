namespace Checkpoint.Tests;

/// <summary>A fact that is skipped on a machine that lacks something it needs.</summary>
public class NeedsFactAttribute : FactAttribute
{
    public const string Root = "root";
    public const string PostgreSql = "/usr/lib/postgresql";
    public const string Hiredis = "/usr/include/hiredis";

    /// <param name="needs">Each is <see cref="Root"/>, an absolute path, or the name of a program on the PATH.</param>
    public NeedsFactAttribute(params string[] needs)
    {
        if (needs.Where(need => !IsMet(need)).ToList() is [_, ..] missing)
            Skip = $"needs {string.Join(" and ", missing)}";
    }

    private static bool IsMet(string need) => need == Root
        ? Environment.IsPrivilegedProcess
        : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(directory => Path.Exists(Path.Combine(directory, need)));
}
