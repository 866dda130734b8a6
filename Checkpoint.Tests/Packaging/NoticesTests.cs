using System.IO.Compression;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The scripts that write and check third-party notices, with a program that contains one invented package.</summary>
public sealed class NoticesTests : IDisposable
{
    private const string Manifest = """
        {
          "runtimeTarget": { "name": "net" },
          "targets": { "net": { "Widget/1.0": { "runtime": { "lib/net/Widget.dll": {} } } } },
          "libraries": {
            "Widget/1.0": {
              "type": "package"
            }
          }
        }
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-notices-").FullName;

    public NoticesTests()
    {
        Write("package/tools/checkpoint.deps.json", Manifest);
        Write("package/tools/checkpoint.dll", "MZ");
        Write("package/tools/Widget.dll", "MZ");
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "Notices have a package's copyright, the text of its licence and its own notice, and pass the release's check")]
    public async Task Complete()
    {
        Write("cache/widget/1.0/NOTICE.txt", "Contains gears.");

        var notices = await NoticesAsync("""<license type="expression">MIT</license>""");

        Assert.Matches("(?s)Widget 1.0\n  Ann & Bob\n.*Permission is hereby granted.*Contains gears", notices.Out);
        Assert.Equal(0, (await CheckAsync(notices.Out)).ExitCode);
    }

    [Theory(DisplayName = "A package without a known licence fails the build")]
    [InlineData("", "found no licence of Widget 1.0")]
    [InlineData("""<license type="expression">GPL-3.0-only</license>""", "Widget 1.0 has the licence GPL-3.0-only")]
    public async Task Unknown_licence(string licence, string complaint)
    {
        var notices = await NoticesAsync(licence);

        Assert.Equal(2, notices.ExitCode);
        Assert.Contains(complaint, notices.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The release's check names a binary whose notice is for another version, and one of unknown origin")]
    public async Task Missing_notices()
    {
        Write("package/tools/libstray.so", "\u007fELF");

        var check = await CheckAsync("Widget 0.9\n");

        Assert.Equal(1, check.ExitCode);
        Assert.Matches(@"Widget.dll \(Widget 1.0\)\n.*libstray.so \(of unknown origin\)", check.Error);
    }

    private Task<NativeRun> NoticesAsync(string licence)
    {
        Write("cache/widget/1.0/widget.nuspec", $"<package><metadata><copyright>Ann &amp; Bob</copyright>{licence}</metadata></package>");
        return RunAsync("notices.sh", "package/tools/checkpoint.deps.json");
    }

    private Task<NativeRun> CheckAsync(string notices)
    {
        Needs.Require("python3");
        Write("package/THIRD-PARTY-NOTICES.txt", notices);
        ZipFile.CreateFromDirectory(PathOf("package"), PathOf("tool.nupkg"));
        return RunAsync("check_notices.py", "tool.nupkg");
    }

    private Task<NativeRun> RunAsync(string script, string file) => NativeRun.OfAsync(
        Repository.PathOf($"packaging/release/{script}"), [PathOf(file)], socket: "", TimeSpan.FromMinutes(1), ("NUGET_PACKAGES", PathOf("cache")));

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(file))!);
        File.WriteAllText(PathOf(file), text);
    }

    private string PathOf(string file) => Path.Combine(_directory, file);
}
