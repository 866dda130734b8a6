using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Trials;

/// <summary>
/// Runs the scripts in <c>tools/Checkpoint.Trials</c>, with the programs that were built for these tests and a fixed seed.
/// </summary>
public abstract class ShortTrials(ITestOutputHelper output) : IDisposable
{
    /// <summary>
    /// Keeps a busy machine from evicting a host or ending its lease. A killed host is found at once, by its closed connection. A spec
    /// with shorter times must run alone.
    /// </summary>
    private const string LateDetection = "--set checkpoint.replication.detection=20s --set checkpoint.replication.lease=20s";

    protected const string Positive = "[1-9][0-9]*";

    /// <summary>They need ASP.NET Core, so they are not built into the folder of the tests.</summary>
    private static readonly string[] WebProjects = ["tools/Checkpoint.Deployment", "samples/Charging"];

    protected string Folder { get; } = Directory.CreateTempSubdirectory("tr-").FullName;

    private IEnumerable<string> Logs => Directory.EnumerateFiles(Folder, "*.log", SearchOption.AllDirectories);

    public void Dispose()
    {
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected Task RunAsync(string command, string pattern, string hostOptions = LateDetection) =>
        RunAsync(command.Split(' '), pattern, hostOptions);

    /// <param name="pattern">Output that shows that the work was done.</param>
    protected async Task RunAsync(string[] command, string pattern, string hostOptions = LateDetection)
    {
        foreach (var program in (string[])["checkpoint", "Checkpoint.Trials", "Checkpoint.Simulation"])
            File.CreateSymbolicLink(Path.Combine(Folder, program), Path.Combine(AppContext.BaseDirectory, program));
        var build = Path.GetRelativePath(Repository.PathOf("Checkpoint.Tests"), AppContext.BaseDirectory);
        foreach (var (project, name) in WebProjects.Select(project => (project, Path.GetFileName(project))))
            File.CreateSymbolicLink(Path.Combine(Folder, name), Repository.PathOf($"{project}/{build}/{name}"));
        var host = Path.Combine(Folder, "checkpointd");
        await File.WriteAllTextAsync(host, $"#!/bin/sh\nexec dotnet exec '{HostUnderTest.Assembly()}' \"$@\" {hostOptions}\n");
        File.SetUnixFileMode(host, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

        var run = await NativeRun.OfAsync(
            Repository.PathOf($"tools/Checkpoint.Trials/{command[0]}"),
            [.. command[1..], "--seed", $"{Seed.Value}"],
            socket: "",
            TimeSpan.FromMinutes(9.5),
            ("CHECKPOINT_TRIAL_PROGRAMS", Folder),
            ("CHECKPOINT_TRIAL_DIRECTORY", Folder),
            ("PATH", $"{Folder}:{Environment.GetEnvironmentVariable("PATH")}"));

        output.WriteLine(run.Out + run.Error);
        KeepLogs();
        if (run.ExitCode != 0)
            Assert.Fail($"exit code {run.ExitCode}:\n{run.Out}{run.Error}{LogTails()}");
        Assert.Matches(pattern, run.Out);
    }

    private void KeepLogs()
    {
        if (RunningTests.LogDirectory is not { } logs)
            return;
        var kept = Directory.CreateDirectory(Path.Combine(logs, Path.GetFileName(Folder))).FullName;
        foreach (var log in Logs)
            File.Copy(log, Path.Combine(kept, Path.GetRelativePath(Folder, log).Replace('/', '-')));
    }

    private string LogTails() => string.Concat(Logs.Select(log => $"\n== {log}\n{string.Join('\n', File.ReadLines(log).TakeLast(15))}"));
}
