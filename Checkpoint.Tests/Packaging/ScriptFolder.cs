using System.Diagnostics;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>A temporary directory in which a script of the repository runs, with stand-ins for the programs that it calls.</summary>
internal sealed class ScriptFolder : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public Dictionary<string, string> Variables { get; } = [];

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    public string PathOf(string name) => Path.Combine(_directory, name);

    public string Read(string name) => File.ReadAllText(PathOf(name));

    public void Write(string name, string text) => File.WriteAllText(PathOf(name), text);

    public void AddProgram(string name, string text)
    {
        Write(name, text + "\n");
        File.SetUnixFileMode(PathOf(name), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    public async Task<(int ExitCode, string Error)> RunAsync(string script, params string[] arguments)
    {
        var start = new ProcessStartInfo(Repository.PathOf(script), arguments)
        {
            WorkingDirectory = _directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PATH"] = $"{_directory}:/usr/bin:/bin" },
        };
        foreach (var (name, value) in Variables)
            start.Environment[name] = value;
        var run = await Process.RunAndCaptureTextAsync(start);
        return (run.ExitStatus.ExitCode, run.StandardError);
    }
}
