using System.Text.RegularExpressions;

namespace Checkpoint.Tests.Tidy;

/// <summary>The manual refers only to what exists.</summary>
[Trait("Category", "Long")]
public sealed partial class ManualRules
{
    private const string ForeignNames = "Checkpoint.Tests/Tidy/foreign-names.txt";

    private static readonly Dictionary<string, ManualPage> Pages = Repository.Files
        .Where(file => file.EndsWith(".md", StringComparison.Ordinal) && !file.Contains("/testdata/", StringComparison.Ordinal))
        .ToDictionary(file => file, file => new ManualPage(file, Repository.Read(file)));

    [Fact(DisplayName = "Every link of the manual leads to a file, and to a heading where it names one")]
    public void Links() => AssertNone("Broken links", Pages.SelectMany(page => Broken(page.Value), (page, link) => $"{page.Key}: {link}"));

    [Fact(DisplayName = "Every page is within two clicks of the README")]
    public void Index()
    {
        var linked = LinkedFrom("README.md").ToList();

        Assert.Empty(Pages.Keys.Except(["README.md", .. linked, .. linked.SelectMany(LinkedFrom)]));

        static IEnumerable<string> LinkedFrom(string page) => Pages[page].Links.Select(link => link.File).Where(Pages.ContainsKey);
    }

    [Fact(DisplayName = "Every page that a message, an alert, a setting or a comment names exists")]
    public void Named_pages()
    {
        var names = Pages.Keys.Select(Path.GetFileName).Append("KUBERNETES.md").ToHashSet();
        var missing =
            from file in Repository.Files.Except(Pages.Keys)
            where !file.StartsWith("Checkpoint.Tests/", StringComparison.Ordinal)
            from page in PageName().Matches(Repository.Read(file))
            where !names.Contains(page.Value)
            select $"{file}: {page.Value}";

        AssertNone("Pages that do not exist", missing);
    }

    [Fact(DisplayName = "Every file, type, member and configuration key that the manual names is in the repository")]
    public void Names()
    {
        var foreign = File.ReadAllLines(Repository.PathOf(ForeignNames)).Where(line => line is not ("" or ['#', ..])).ToList();
        var missing = Pages
            .SelectMany(page => page.Value.CodeSpans.SelectMany(KnownNames.MissingIn).Distinct(), (page, name) => (Page: page.Key, Name: name))
            .ToList();

        AssertNone(
            $"Unknown names (those of other products go into {ForeignNames})",
            missing.Where(one => !foreign.Contains(one.Name)).Select(one => $"{one.Page}: {one.Name}"));
        AssertNone($"Needless lines of {ForeignNames}", foreign.Except(missing.Select(one => one.Name)));
    }

    [Fact(DisplayName = "A wrong link, anchor, file, type, member or key is noticed, and a right one is not")]
    public void Mistakes_are_noticed()
    {
        var page = new ManualPage("docs/NEW.md", """
            # One heading
            [a](../README.md) [b](#one-heading) [c](../hocon/) [d](GONE.md) [e](../README.md#gone)
            `hocon/node1.conf` `./test.sh --quick` `HostMachine.Step` `checkpoint.replication.memory-max` `memory-max` `MachineGate.cs`
            `gcc samples/c/gone.c` `LivePage.html` `GoneMachine` `HostMachine.ConnectAsync` `checkpoint.replication.clients-max` `gone-max`
            """);

        Assert.Equal(["docs/GONE.md#", "README.md#gone"], Broken(page));
        Assert.Equal(
            ["samples/c/gone.c", "LivePage.html", "GoneMachine", "HostMachine.ConnectAsync", "checkpoint.replication.clients-max", "gone-max"],
            page.CodeSpans.SelectMany(KnownNames.MissingIn));
    }

    private static IEnumerable<string> Broken(ManualPage page) => page.Links
        .Where(link => link.File == page.File ? !page.HasAnchor(link.Anchor) : !Exists(link.File, link.Anchor))
        .Select(link => $"{link.File}#{link.Anchor}");

    private static bool Exists(string file, string anchor) =>
        anchor is "" ? KnownNames.HasPath(file) : Pages.GetValueOrDefault(file)?.HasAnchor(anchor) == true;

    private static void AssertNone(string what, IEnumerable<string> faults)
    {
        var list = string.Join('\n', faults);
        Assert.True(list is "", $"{what}:\n{list}");
    }

    [GeneratedRegex(@"\b[A-Z][A-Z-]*\.md\b")]
    private static partial Regex PageName();
}
