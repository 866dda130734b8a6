using Checkpoint.Cli;
using Checkpoint.Cli.Export;
using Checkpoint.Protocol;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Cli.Export;

[Trait("Category", "Long")]
public sealed class FailedImportSpecs
{
    private const int MiB = 1 << 20;

    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 0, AisTime.End, 100, 8 * MiB, 32);

    [Fact(DisplayName = "An import that does not fit into memory puts back what --replace has deleted")]
    public async Task Puts_back()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Settings.Add("checkpoint.replication.memory-max=16MiB");
        await cluster.StartAllAsync();
        var present = Write(cluster, "present", ("small", 1), ("large", 6), ("untouched", 1));
        var tooLarge = Write(cluster, "too-large", ("small", 2), ("new", 1), ("large", 20), ("untouched", 2));
        Assert.Equal(ExitCode.Ok, (await cluster.CommandAsync(0, "import", present)).ExitCode);

        var run = await cluster.CommandAsync(0, "import", tooLarge, "--replace");

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.Contains("SA_AIS_ERR_NO_RESOURCES", run.Error, StringComparison.Ordinal);
        var after = await cluster.CommandAsync(0, "export", "-");
        var plan = ImportPlan.Of(new MemoryStream(after.Bytes));
        var sections = plan.Select(planned => $"{planned.Checkpoint.Name} {planned.Bytes / MiB}");
        Assert.Equal(["large 6", "small 1", "untouched 1"], sections.Order(StringComparer.Ordinal));
    }

    private static string Write(HostCluster cluster, string file, params (string Name, int Sections)[] checkpoints)
    {
        var path = Path.Combine(cluster.Directory, file);
        using var stream = File.Create(path);
        using var writer = new ExportWriter(stream);
        foreach (var (name, sections) in checkpoints)
        {
            writer.Checkpoint(name, Attributes, AisTime.End);
            for (var number = 0; number < sections; number++)
                writer.Section(new SectionId($"{number}"), AisTime.End, new byte[MiB]);
        }

        writer.Finish();
        return path;
    }
}
