using Checkpoint.Cli;
using Checkpoint.Cli.Clusters;

namespace Checkpoint.Tests.Cli.Clusters;

/// <summary>A temporary directory for <c>checkpoint cluster</c>.</summary>
internal sealed class ClusterFolder : IDisposable
{
    public string Parent { get; } = Directory.CreateTempSubdirectory("cluster-").FullName;

    public string PathOf(string name = "") => Path.Combine(Parent, "cluster", name);

    public Bundle BundleOf(string node) => Bundle.Read(PathOf($"{node}.example.bundle"));

    /// <param name="line">A command without its directory, as "add d.example".</param>
    public Task<CliRun> TryAsync(string line) => CliRun.OfAsync(["cluster", line.Split(' ')[0], PathOf(), .. line.Split(' ')[1..]]);

    public async Task<string> RunAsync(string line)
    {
        var run = await TryAsync(line);
        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        return run.Out;
    }

    public Task<string> InitAsync() => RunAsync("init a.example b.example c.example --redis-user shop --haproxy");

    public void Dispose() => Directory.Delete(Parent, recursive: true);
}
