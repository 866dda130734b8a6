using System.Text.RegularExpressions;

namespace Checkpoint.Tests.Tidy;

/// <summary>The one rule of <c>dotnet format style</c> that the build does not check. That command compiles the solution again.</summary>
public sealed partial class UsingRules
{
    [Fact(DisplayName = "The using directives of each new file are sorted, System first")]
    public void Sorted()
    {
        var files = Repository.Files.Except(File.ReadLines(Repository.PathOf("tools/lint/old-files.txt")))
            .Where(file => file.EndsWith(".cs", StringComparison.Ordinal))
            .ToList();

        Assert.Equal((true, false), (IsSorted("using System.IO;\nusing Akka;\n"), IsSorted("using Akka;\nusing System.IO;\n")));
        Assert.NotEmpty(files);
        Assert.All(files, file => Assert.True(IsSorted(Repository.Read(file)), $"run tools/lint/run.sh --fix {file}"));
    }

    private static bool IsSorted(string source)
    {
        var names = Directive().Matches(source).Select(match => match.Groups[1].Value).ToList();
        return names.SequenceEqual(names.OrderBy(name => name.Split('.')[0] != "System").ThenBy(name => name, StringComparer.OrdinalIgnoreCase));
    }

    [GeneratedRegex(@"^using ([\w.]+);$", RegexOptions.Multiline)]
    private static partial Regex Directive();
}
