using System.Text.RegularExpressions;

namespace Checkpoint.Tests.Tidy;

/// <summary>What an IDE shows of the files that belong to no project.</summary>
public sealed partial class SolutionRules
{
    [Fact(DisplayName = "The solution shows each file of hocon and of the C library, and no file that is gone")]
    public void Shown_files()
    {
        var files = Repository.Files.Where(file => ShownFile().IsMatch(file)).ToList();

        var shown = SolutionItem().Matches(Repository.Read("Checkpoint.sln")).Select(item => item.Groups[1].Value.Replace('\\', '/'));

        Assert.Contains("hocon/host.conf", files);
        Assert.Empty(files.Except(shown).Select(file => $"add {file} to its folder in Checkpoint.sln"));
        Assert.Empty(shown.Except(Repository.Files).Select(file => $"remove {file} from Checkpoint.sln"));
    }

    [GeneratedRegex("^(hocon/|Checkpoint.Native/(include/|src/|[^/]+$))")]
    private static partial Regex ShownFile();

    [GeneratedRegex(@"^\t\t([^\s|]+) = \1$", RegexOptions.Multiline)]
    private static partial Regex SolutionItem();
}
