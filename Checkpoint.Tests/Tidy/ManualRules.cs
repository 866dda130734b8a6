namespace Checkpoint.Tests.Tidy;

/// <summary>The manual refers only to what exists.</summary>
[Trait("Category", "Long")]
public sealed class ManualRules
{
    private const string ForeignNames = "Checkpoint.Tests/Tidy/foreign-names.txt";

    private static readonly Dictionary<string, ManualPage> Pages = Repository.Files
        .Where(file => file.EndsWith(".md", StringComparison.Ordinal) && !file.Contains("/testdata/", StringComparison.Ordinal))
        .ToDictionary(file => file, file => new ManualPage(file, Repository.Read(file)));

    [Fact(DisplayName = "Every link of the manual leads to a file, and to a heading where it names one")]
    public void Links() => AssertNone("Broken links", Pages.SelectMany(page => Broken(page.Value), (page, link) => $"{page.Key}: {link}"));

    [Fact(DisplayName = "The index links to every page of docs/")]
    public void Index() => Assert.Empty(Pages.Keys
        .Where(page => page.StartsWith("docs/", StringComparison.Ordinal))
        .Except(["docs/README.md", .. Pages["docs/README.md"].Links.Select(link => link.File)]));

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
}
