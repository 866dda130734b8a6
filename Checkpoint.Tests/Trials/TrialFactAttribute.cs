namespace Checkpoint.Tests.Trials;

/// <summary>The short form of a trial. It is skipped where something that it needs is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class TrialFactAttribute : FactAttribute
{
    public const string Root = "root";
    public const string PostgreSql = "/usr/lib/postgresql";
    public const string Hiredis = "/usr/include/hiredis";

    /// <param name="needs"><see cref="Root"/>, absolute paths, and names of programs on the PATH.</param>
    public TrialFactAttribute(params string[] needs)
    {
        var missing = needs.Where(need => !IsThere(need)).ToList();
        Skip = missing.Count == 0 ? null : $"needs {string.Join(", ", missing)}";
    }

    private static bool IsThere(string need) => need == Root
        ? Environment.IsPrivilegedProcess
        : Environment.GetEnvironmentVariable("PATH")!.Split(':').Any(folder => Path.Exists(Path.Combine(folder, need)));
}
