using System.Text.RegularExpressions;

namespace Checkpoint.Tests.Tidy;

/// <summary>docs/PROPERTIES.md is what tests mean when they name a property.</summary>
public sealed partial class PropertyRules
{
    private static readonly string Page = Repository.Read("docs/PROPERTIES.md");

    [Fact(DisplayName = "Every property that the simulation judges stands in docs/PROPERTIES.md")]
    public void Judged()
    {
        var judged = Repository.Files
            .Where(file => file.StartsWith("tools/Checkpoint.Simulation/", StringComparison.Ordinal))
            .SelectMany(file => Verdict().Matches(Repository.Read(file)).Select(match => match.Groups["id"].Value))
            .ToHashSet();

        Assert.Contains("S1", judged);
        Assert.All(judged, id => Assert.Contains($"\n| {id} | ", Page, StringComparison.Ordinal));
    }

    [GeneratedRegex("Fail\\(\"(?<id>[SLDJURXT][0-9]+)\"")]
    private static partial Regex Verdict();
}
