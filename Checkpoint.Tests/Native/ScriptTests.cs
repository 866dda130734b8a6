using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Native;

/// <summary>The scripts that look at the C library from outside, with a compiler and the loader, and need no host.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Vendors")]
public sealed class ScriptTests
{
    /// <summary>Each takes seconds; the machine may be busy with other tests.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    [Fact(DisplayName = "A program linked against a libSaCkpt.so.3 with openais' symbol versions runs on ours without a word of the loader (ABI-06)")]
    public async Task Openais_linked()
    {
        var run = await RunAsync("tests/openais-linked.sh", NativeBuild.OpenAis);

        Assert.Equal((0, "", "ABI-06 pass: 22 functions, Initialize of nothing answers 7\n"), (run.ExitCode, run.Error, run.Out));
    }

    [NeedsFact("g++", "pkg-config",
        DisplayName = "What install.sh installs has its links and names, and programs compile, link and run with each pkg-config name")]
    public async Task Install()
    {
        Assert.True(File.Exists(NativeBuild.OpenSaf)); // Else the script would build, beside other tests.
        var run = await RunAsync("tests/install.sh");

        var checks = run.Out.Split('\n').Where(line => line.StartsWith("ok ", StringComparison.Ordinal)).ToList();
        Assert.True(run.ExitCode == 0, $"{run.ExitCode}: {run.Error}{run.Out}");
        Assert.DoesNotContain("FAIL", run.Out, StringComparison.Ordinal);
        Assert.True(checks.Count >= 20, $"{checks.Count} checks:\n{run.Out}");
    }

    [NeedsFact("g++",
        DisplayName = "Our headers compile beside other vendors' saAis.h, saAmf.h and saCkpt.h in both orders, and have what those take from them")]
    public async Task Headers()
    {
        var run = await RunAsync("tests/headers.sh");

        var checks = run.Out.Split('\n').Where(line => line.StartsWith("ok ", StringComparison.Ordinal)).ToList();
        Assert.True(run.ExitCode == 0, $"{run.ExitCode}: {run.Error}{run.Out}");
        Assert.DoesNotContain("FAIL", run.Out, StringComparison.Ordinal);
        Assert.True(checks.Count >= 33, $"{checks.Count} checks:\n{run.Out}");
    }

    [Fact(DisplayName = "The conformance kit passes no library that does nothing, and reports a crash, a dead service, a lost write, a stale read and a split brain")]
    public async Task Self_test()
    {
        Assert.True(File.Exists(NativeBuild.PathOf("conformance")));
        var run = await RunAsync("kit/self-test.sh");

        Assert.True(run.ExitCode == 0, $"{run.ExitCode}: {run.Error}{run.Out}");
        Assert.Equal(29, run.Out.Split('\n').Count(line => line.StartsWith("ok: ", StringComparison.Ordinal)));
    }

    [Fact(DisplayName = "A build for 32 bits stops with that reason")]
    public async Task Narrow_target()
    {
        NativeBuild.RequireCompiler();
        var folder = Directory.CreateTempSubdirectory("ckpt-narrow-");
        string[] arguments = [Repository.PathOf("Checkpoint.Native/build.sh"), "library", folder.FullName];

        // The option -m32 would do the same, but only on x86.
        var run = await NativeRun.OfAsync("bash", arguments, "", Patience, ("CFLAGS", "-U__SIZEOF_POINTER__ -D__SIZEOF_POINTER__=4"));
        folder.Delete(recursive: true);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("The libraries cannot be built for 32 bits", run.Error, StringComparison.Ordinal);
    }

    private static Task<NativeRun> RunAsync(string script, params string[] arguments) =>
        NativeRun.OfAsync("bash", [Repository.PathOf(Path.Combine("Checkpoint.Native", script)), .. arguments], socket: "", Patience);
}
