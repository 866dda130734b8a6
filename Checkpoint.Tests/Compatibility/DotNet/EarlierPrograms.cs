using Checkpoint.Client;
using Checkpoint.Tests.Client;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// The programs in testdata/, built from today's packages and run against real hosts. <see cref="ReadmeSpecs"/> calls this, so that
/// the packages are made and the hosts started only once. The programs find the hosts' secret through the environment.
/// </summary>
internal sealed class EarlierPrograms(OutsideProject project, string firstHost, string secondHost, string socket)
{
    /// <returns>The names of the projects to build.</returns>
    public string[] Add()
    {
        string[] client = ["Checkpoint.Client"];
        project.Add("readme", Source("fba2b72-readme").Replace("127.0.0.1:4711", firstHost).Replace("127.0.0.1:4712", secondHost), client);
        project.Add("members", Source("fba2b72-members"), client, isWeb: true);
        project.Add("imports", Source("79e0d2f-imports"), client);
        project.Add("third", Source("11876bc4-readme").Replace("\"calls\"", "\"calls-11876bc4\""), client);
        project.Write( // Makes the use of an obsolete member an error again.
            "imports/Directory.Build.targets",
            "<Project><PropertyGroup><WarningsNotAsErrors>NU1801</WarningsNotAsErrors></PropertyGroup></Project>");
        return ["readme", "members", "imports", "third"];
    }

    public async Task RunAsync()
    {
        await using var client = await CheckpointClient.ConnectAsync(new() { Transport = ClientTransport.Socket, SocketPath = socket });
        await using var calls = await client.OpenOrCreateAsync("safCkpt=calls");
        await calls.CreateSectionAsync("call-17"); // The README's example overwrites it.

        var outputs = await Task.WhenAll(
            project.StartAsync("readme"), project.StartAsync("members", firstHost, socket), project.StartAsync("imports", socket));

        Assert.Equal(["", "ok\n", "01:00:00\n01:00:00\n01:00:00\n"], outputs);
        Assert.Equal("Alice has talked for 10 s\n", await project.StartAsync("third"));
        Assert.Equal([1, 7], (await calls.ReadAsync("call-17")).ToArray());
    }

    private static string Source(string name) =>
        Repository.Read(Repository.Files.Single(file => file.EndsWith($"/testdata/{name}.cs.txt", StringComparison.Ordinal)));
}
