using Checkpoint.Protocol.Collections;

namespace Checkpoint.Tests.Tidy;

/// <summary>The manual's references come from the code. CHECKPOINT_REWRITE=1 writes them anew.</summary>
public sealed class GeneratedSectionRules
{
    private static readonly Dictionary<string, Func<IEnumerable<string>>> Generators = new()
    {
        ["commands"] = CommandReference.Commands,
        ["json"] = CommandReference.JsonShapes,
        ["alarms"] = MonitoringReference.Alarms,
        ["alerts"] = MonitoringReference.OtherAlerts,
        ["metrics"] = MonitoringReference.Metrics,
        ["redis"] = RedisCommands,
    };

    [Theory(DisplayName = "A generated section of the manual equals what the code gives; CHECKPOINT_REWRITE=1 updates it")]
    [InlineData("docs/CLI.md", "commands")]
    [InlineData("docs/CLI.md", "json")]
    [InlineData("docs/OPERATIONS.md", "alarms")]
    [InlineData("docs/OPERATIONS.md", "alerts")]
    [InlineData("docs/OPERATIONS.md", "metrics")]
    [InlineData("docs/REDIS-COMMANDS.md", "redis")]
    public void Current(string page, string section)
    {
        var begin = $"<!-- generated: {section} -->\n";
        var parts = Repository.Read(page).Split(begin);
        var rest = parts[1][parts[1].IndexOf("<!-- end -->", StringComparison.Ordinal)..];
        var expected = $"{parts[0]}{begin}\n{string.Join('\n', Generators[section]())}\n\n{rest}";
        if (Environment.GetEnvironmentVariable("CHECKPOINT_REWRITE") == "1")
            File.WriteAllText(Repository.PathOf(page), expected);

        Assert.Equal(expected, Repository.Read(page));
    }

    private static IEnumerable<string> RedisCommands() => RedisCommandNames.Supported
        .Select(name => name.Replace('|', ' ').ToUpperInvariant())
        .Order(StringComparer.Ordinal)
        .GroupBy(name => name[0])
        .Select(names => $"- {string.Join(", ", names)}");
}
