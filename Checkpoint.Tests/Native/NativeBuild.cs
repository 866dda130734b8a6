using System.Diagnostics;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Native;

/// <summary>Checkpoint.Native as its build.sh makes it, once a test run and only what has changed.</summary>
internal static class NativeBuild
{
    private static readonly Lazy<string> Directory = new(() => Build("build"));

    private static readonly Lazy<string> ThreadSanitizerDirectory = new(() => Build("build/tsan", "tsan"));

    public static string OpenSaf => PathOf("libSaCkpt.so.1");

    public static string OpenAis => PathOf("libSaCkpt.so.3");

    public static string PathOf(string file) => Path.Combine(Directory.Value, file);

    /// <summary>Builds an application against these headers and libraries.</summary>
    public static async Task CompileAsync(string program, params string[] inputs)
    {
        string[] arguments = [.. inputs, "-I", Repository.PathOf("Checkpoint.Native/include"), "-L", Directory.Value, $"-Wl,-rpath,{Directory.Value}", "-o", program];
        Assert.Equal("", (await NativeRun.OfAsync("gcc", arguments, "", TimeSpan.FromMinutes(2))).Error);
    }

    /// <summary>The same with <c>build.sh tsan</c>: every access of every thread is watched.</summary>
    public static string ThreadSanitizerPathOf(string file) => Path.Combine(ThreadSanitizerDirectory.Value, file);

    /// <summary>Skips the running test on a machine that cannot build C code.</summary>
    public static void RequireCompiler() => Needs.Require("gcc", "make", "/usr/include/stdio.h");

    private static string Build(string into, params string[] variant)
    {
        RequireCompiler();
        var native = Repository.PathOf("Checkpoint.Native");
        var run = Process.RunAndCaptureText("bash", [Path.Combine(native, "build.sh"), .. variant]);
        Assert.True(
            run.ExitStatus.ExitCode == 0,
            $"Checkpoint.Native/build.sh {string.Join(' ', variant)} ended with {run.ExitStatus.ExitCode}:\n"
            + $"{run.StandardError}\n{run.StandardOutput}");
        return Path.Combine(native, into);
    }
}
