namespace Checkpoint.Tests;

/// <summary>A fact that is skipped on a machine that lacks something it needs.</summary>
public class NeedsFactAttribute : FactAttribute
{
    public const string Root = "root";

    /// <param name="needs">Each is <see cref="Root"/>, or the name of a program on the PATH.</param>
    public NeedsFactAttribute(params string[] needs)
    {
        if (needs.Where(need => !IsMet(need)).ToList() is [_, ..] missing)
            Skip = $"needs {string.Join(" and ", missing)}";
    }

    private static bool IsMet(string need) => need == Root
        ? Environment.IsPrivilegedProcess
        : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(directory => File.Exists(Path.Combine(directory, need)));
}
