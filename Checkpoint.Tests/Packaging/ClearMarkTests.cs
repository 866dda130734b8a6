using System.Text.Json.Nodes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The script that makes a marked journal anew, against a stand-in for kubectl.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Packaging")]
public sealed class ClearMarkTests : IDisposable
{
    private const string Marked =
        """
        {
          "binaryData": { "views": "AQID" },
          "metadata": {
            "name": "checkpoint-views", "namespace": "checkpoint", "uid": "first", "resourceVersion": "7",
            "deletionTimestamp": "2020-01-01T00:00:00Z", "finalizers": ["checkpoint/journal"],
            "annotations": { "kubectl.kubernetes.io/last-applied-configuration": "{}" },
            "managedFields": { "views": "checkpointd", "applied": "kubectl-client-side-apply" }
          }
        }
        """;

    private const string Metadata = """ "metadata": { "name": "checkpoint-views", "uid": "other", "resourceVersion": "9" } """;

    private readonly ScriptFolder _folder = new();

    public ClearMarkTests()
    {
        _folder.AddProgram("kubectl", Repository.Read("Checkpoint.Tests/Packaging/kubectl_stand_in.py"));
        _folder.Write("map.json", Marked);
    }

    private JsonNode Journal => JsonNode.Parse(_folder.Read("map.json"))!;

    public void Dispose() => _folder.Dispose();

    [Fact(DisplayName = "The views keep their own manager, so that a server-side apply does not delete them")]
    public async Task Managers()
    {
        Assert.Equal((0, ""), await ClearAsync());

        Assert.Equal("AQID", ViewsIn("map.json"));
        Assert.Null(Journal["metadata"]!["deletionTimestamp"]);
        var managers = Journal["metadata"]!["managedFields"]!;
        Assert.Equal(("checkpointd", "kubectl-client-side-apply"), ((string?)managers["views"], (string?)managers["applied"]));
    }

    [Fact(DisplayName = "The repeat puts the views into an empty journal that another tool has created in the gap")]
    public async Task Empty_journal_in_the_gap()
    {
        _folder.Write("gap.json", $"{{{Metadata}}}");
        Assert.Equal(1, (await ClearAsync()).ExitCode);

        Assert.Equal((0, ""), await ClearAsync());

        Assert.Equal(("AQID", "AQID"), (ViewsIn("map.json"), ViewsIn("backup")));
    }

    [Fact(DisplayName = "The repeat keeps both if the hosts have written other views since the backup")]
    public async Task Later_views()
    {
        _folder.Write("backup", Marked);
        _folder.Write("map.json", $$"""{ "binaryData": { "views": "BAUG" }, {{Metadata}} }""");

        Assert.Equal((0, ""), await ClearAsync());

        Assert.Equal(("BAUG", "AQID"), (ViewsIn("map.json"), ViewsIn("backup.first")));
    }

    [Fact(DisplayName = "The backup of a run that has ended is neither overwritten by an empty journal nor put into it")]
    public async Task Backup_of_an_earlier_run()
    {
        _folder.Write("backup", Marked.Replace("deletionTimestamp", "creationTimestamp", StringComparison.Ordinal));
        _folder.Write("map.json", $"{{{Metadata}}}");

        Assert.Equal(1, (await ClearAsync()).ExitCode);

        Assert.Equal((null, "AQID"), (ViewsIn("map.json"), ViewsIn("backup")));
    }

    private string? ViewsIn(string file) => (string?)JsonNode.Parse(_folder.Read(file))!["binaryData"]?["views"];

    private Task<(int ExitCode, string Error)> ClearAsync() => _folder.RunAsync("packaging/helm/checkpoint/clear-mark.sh", "backup");
}
