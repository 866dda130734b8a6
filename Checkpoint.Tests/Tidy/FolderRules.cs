namespace Checkpoint.Tests.Tidy;

/// <summary>The folders of a project are small, and can be read in an order in which none needs a later one.</summary>
[Trait("Category", "Long")]
public sealed class FolderRules
{
    private const int FilesMax = 22;

    /// <summary>The circles that are accepted. A circle that gains a folder is another one.</summary>
    private static readonly string[] Accepted =
    [
        // A replica holds its primary's state and its waiting requests, and both work on the replica.
        "Checkpoint.Actors/Replication/Ordering Checkpoint.Actors/Replication/Replicas Checkpoint.Actors/Replication/Requests",
        // The log is configured, and the configuration depends on the limits of the process, whose end is logged.
        "Checkpoint.Host/Configuration Checkpoint.Host/Logging Checkpoint.Host/Process",
        // The largest update follows from the largest message of a link.
        "src/Checkpoint.Protocol/Content src/Checkpoint.Protocol/Replication",
    ];

    /// <summary>Folders that list like things, and may have any number of them.</summary>
    private static readonly string[] Lists = ["Checkpoint.Native/kit", "src/Checkpoint.Cli/Commands", "src/Checkpoint.Redis/Commands"];

    public static TheoryData<string> Projects => [.. Repository.Files
        .Where(file => file.EndsWith(".csproj", StringComparison.Ordinal) && !file.StartsWith("Checkpoint.Tests/", StringComparison.Ordinal))
        .Select(file => Path.GetDirectoryName(file)!)];

    [Theory(DisplayName = "The folders of a project form no circle but the accepted ones")]
    [MemberData(nameof(Projects))]
    public void No_circles(string project)
    {
        var graph = new FolderGraph(Repository.Files
            .Where(file => file.StartsWith(project + "/", StringComparison.Ordinal) && file.EndsWith(".cs", StringComparison.Ordinal))
            .Select(file => (file, Repository.Read(file))));
        var circles = graph.Circles().ToDictionary(circle => string.Join(' ', circle));

        var references = circles.ExceptBy(Accepted, circle => circle.Key)
            .SelectMany(circle => graph.Within(circle.Value))
            .GroupBy(reference => $"{reference.From} -> {reference.To}", reference => $"{reference.File} names {reference.Type}")
            .Select(edge => $"{edge.Key} ({edge.Count()}): {string.Join(", ", edge.Take(5))}")
            .ToList();

        Assert.True(references.Count == 0, $"These references form a circle:\n{string.Join('\n', references)}");
        Assert.DoesNotContain(Accepted, circle => circle.StartsWith(project, StringComparison.Ordinal) && !circles.ContainsKey(circle));
    }

    [Fact(DisplayName = "A circle is found through constants and qualified names, and not through comments or members with a type's name")]
    public void Circles_are_found()
    {
        var graph = new FolderGraph(
        [
            ("a/A.cs", "namespace N; class A { public const int One = 1; B _b; }"),
            ("b/B.cs", "namespace N; class B { M.C _c; D _d; }"),
            ("c/C.cs", "namespace M; class C { int One() => N.A.One; }"),
            ("d/D.cs", "namespace N; /// <see cref=\"B\"/>\nclass D { int A => 1; int Two() => A + 1; }"),
        ]);

        Assert.Equal(["a", "b", "c"], Assert.Single(graph.Circles()));
    }

    [Fact(DisplayName = "A folder of the product has about 20 source files at most, unless it lists like things")]
    public void Sizes() => Assert.All(Repository.Files
        .Where(file => Path.GetExtension(file) is ".cs" or ".c" or ".h" && file.Split('/')[0] is not ("Checkpoint.Tests" or "tools"))
        .CountBy(file => Path.GetDirectoryName(file)!)
        .ExceptBy(Lists, folder => folder.Key), folder => Assert.InRange(folder.Value, 1, FilesMax));
}
