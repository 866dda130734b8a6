using System.Text.Json;
using Checkpoint.Tests.Cli.Export;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// An export file of each format imports whole. Together they have binary, empty, default and expiring sections, paged values, and
/// checkpoints without sections. <c>export-shown.jsonl</c> is what the exporting release's <c>show --json</c> and <c>dump --json</c> said
/// of each checkpoint. The first release had no export, so a script of the later ones has made its file from those answers.
/// </summary>
[Collection(ExportHost.Name)]
[Trait("Category", "Long")]
public sealed class OldExportTests(ExportHost host)
{
    internal static readonly string[] Attributes =
        ["kind", "CreationFlags", "Size", "UsedSize", "RetDuration", "MaxSections", "MaxSectionSize", "MaxSectionIdSize"];
    private static readonly string[] SectionFields = ["id", "size", "state", "expirationTime", "data"];

    [Theory(DisplayName = "An export file of an earlier release gives every checkpoint, attribute, section and byte")]
    [MemberData(nameof(Release.All), MemberType = typeof(Release))]
    public async Task Import(string release)
    {
        using var file = new TemporaryFile();
        await File.WriteAllBytesAsync(file.Path, Release.Bytes(release, "export.base64"));
        var recorded = Release.Documents(release, "export-shown.jsonl").Chunk(2).ToList();
        await host.EmptyAsync();

        var imported = await JsonAsync("import", file.Path);

        Assert.Equal(recorded.Count, imported.GetProperty("checkpoints").GetArrayLength());
        foreach (var pair in recorded)
        {
            var name = pair[0].GetProperty("safCkpt").GetString()!;
            Assert.Equal(Values(pair[0], Attributes), Values(await JsonAsync("show", name), Attributes));
            Assert.Equal(Sections(pair[1]), Sections(await JsonAsync("dump", name)));
        }
    }

    internal static string Values(JsonElement of, string[] fields) => string.Join(' ', fields.Select(field => of.GetProperty(field)));

    internal static IEnumerable<string> Sections(JsonElement dump) => dump.GetProperty("sections").EnumerateArray().Select(section => Values(section, SectionFields));

    private async Task<JsonElement> JsonAsync(params string[] arguments) => JsonSerializer.Deserialize<JsonElement>((await host.OkAsync([.. arguments, "--json"])).Out);
}
