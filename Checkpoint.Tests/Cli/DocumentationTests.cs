using System.Reflection;
using System.Text.RegularExpressions;
using Checkpoint.Cli;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Cli;

/// <summary>docs/CLI.md says what the program does.</summary>
public sealed partial class DocumentationTests
{
    private static readonly string Text = Repository.Read("docs/CLI.md");

    [Fact(DisplayName = "docs/CLI.md has exactly the exit codes that there are")]
    public void Exit_codes()
    {
        var codes = typeof(ExitCode).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => (int)field.GetRawConstantValue()!);

        Assert.Equal(codes.Order(), ExitCodeRow().Matches(Text).Select(match => int.Parse(match.Groups[1].Value)).Order());
    }

    [GeneratedRegex(@"^\| (\d+) \|", RegexOptions.Multiline)]
    private static partial Regex ExitCodeRow();
}
