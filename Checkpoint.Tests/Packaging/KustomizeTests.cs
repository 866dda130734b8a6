using System.Text.RegularExpressions;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>A tool that prunes deletes the journal unless the kustomization builds it.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Packaging")]
public sealed class KustomizeTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly Scratch _files = new();

    public void Dispose() => _files.Dispose();

    [Theory(DisplayName = "Kustomize builds the journal from each manifest and from both, in the namespace that it is given")]
    [InlineData("kubernetes-journal.yaml", "")]
    [InlineData("kubernetes-journal.yaml", "shop")]
    [InlineData("kubernetes.yaml", "")]
    [InlineData("kubernetes.yaml, kubernetes-journal.yaml", "")]
    [InlineData("kubernetes.yaml, kubernetes-journal.yaml", "shop")]
    public async Task Journal(string resources, string given)
    {
        foreach (var manifest in resources.Split(", "))
            _files.Write(manifest, Repository.Read($"packaging/container/{manifest}"));
        _files.Write("kustomization.yaml", $"resources: [{resources}]\nnamespace: \"{given}\"\n");

        var built = await NativeRun.OfAsync(await KubectlAsync(), ["kustomize", _files.Folder], socket: "", Patience);

        Assert.Equal((0, ""), (built.ExitCode, built.Error));
        var namespaces = Regex.Matches(built.Out, @"\n  name: checkpoint-views\n  namespace: (\w+)").Select(match => match.Groups[1].Value);
        Assert.Equal([given.Length > 0 ? given : "checkpoint"], namespaces.Distinct());
    }

    private static async Task<string> KubectlAsync()
    {
        Needs.Require("kubectl or micromamba");
        if (Needs.Unmet("kubectl") is null)
            return "kubectl";
        var prefix = Repository.PathOf(".build/kubectl");
        var program = Path.Combine(prefix, "bin/kubectl");
        if (File.Exists(program))
            return program;
        string[] arguments = ["create", "--yes", "--quiet", "--prefix", prefix, "--channel", "conda-forge", "kubernetes-client"];
        var installed = await NativeRun.OfAsync("micromamba", arguments, socket: "", Patience);
        Assert.True(installed.ExitCode == 0, installed.Error);
        return program;
    }
}
