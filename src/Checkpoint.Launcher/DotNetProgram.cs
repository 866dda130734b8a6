using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Checkpoint.Launcher;

/// <summary>Starts a .NET program by its executable. A dotnet tool has only assemblies, which this process's runtime then runs.</summary>
public static class DotNetProgram
{
    /// <param name="path">Without <c>.dll</c>.</param>
    public static bool Exists(string path) => File.Exists(path) || File.Exists($"{path}.dll");

    public static string[] Command(string path) => File.Exists(path) || !Exists(path)
        ? [path]
        : [Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory()), $"{path}.dll"];

    public static ProcessStartInfo StartInfo(string path, IEnumerable<string> arguments)
    {
        var command = Command(path);
        return new(command[0], [.. command[1..], .. arguments]) { RedirectStandardOutput = true, RedirectStandardError = true };
    }
}
