using System.Diagnostics;

namespace Checkpoint.Tests.Tidy;

/// <summary>The checkout that the tests were built from.</summary>
public static class Repository
{
    private static readonly Lazy<IReadOnlyList<string>> Listed = new(ListFiles);

    public static string Root { get; } = FindRoot();

    /// <summary>Every file that git knows here or would add, by its path below the root.</summary>
    public static IReadOnlyList<string> Files => Listed.Value;

    public static string PathOf(string file) => Path.Combine(Root, file);

    /// <summary>The folder of a project, by its path below the root.</summary>
    public static string FolderOf(string project) => Path.GetDirectoryName(Files.Single(file => Path.GetFileName(file) == $"{project}.csproj"))!;

    public static string Read(string file) => File.ReadAllText(PathOf(file));

    private static string FindRoot()
    {
        for (var directory = new DirectoryInfo(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (File.Exists(Path.Combine(directory.FullName, "Checkpoint.sln")))
                return directory.FullName;
        }

        throw new InvalidOperationException($"no Checkpoint.sln above {AppContext.BaseDirectory}");
    }

    private static IReadOnlyList<string> ListFiles()
    {
        Needs.Require(NeedsFactAttribute.Checkout, "git");
        var git = new ProcessStartInfo("git", ["-c", "core.quotepath=off", "-c", "safe.directory=*", "ls-files", "--cached", "--others", "--exclude-standard"])
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var run = Process.RunAndCaptureText(git);
        var files = run.StandardOutput.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return run.ExitStatus.ExitCode == 0 && files.Length > 0
            ? [.. files.Distinct().Where(file => File.Exists(PathOf(file)))]
            : throw new InvalidOperationException($"git ls-files ended with {run.ExitStatus.ExitCode}: {run.StandardError}");
    }
}
