using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Host.Configuration;

/// <summary>The secret of a host whose file names none.</summary>
public sealed class DefaultSecretTests : IDisposable
{
    private readonly Scratch _files = new();
    private readonly string _file;

    public DefaultSecretTests() => _file = _files.Write("a.conf", $$"""
        checkpoint { node-name = n, data-directory = "{{_files.Folder}}/data", journal.file = "{{_files.Folder}}/journal.db" }
        akka.remote.checkpoint-tcp { hostname = "127.0.0.1", port = 4711 }
        akka.cluster.seed-nodes = ["akka.tcp://checkpoint@127.0.0.1:4711"]
        """);

    public void Dispose() => _files.Dispose();

    [Fact(DisplayName = "With SQLite the default secret is beside the journal")]
    public void Sqlite() => Assert.Equal(_files.PathOf("journal.db.secret"), Load().Options.SecretFile);

    [Fact(DisplayName = "With PostgreSQL the default secret is beside the data directories, unless every user may write there")]
    public void PostgreSql()
    {
        Assert.Equal(_files.PathOf("checkpoint.secret"), SecretOf("node1"));
        Assert.Equal(_files.PathOf("checkpoint.secret"), SecretOf("node2/"));
        File.SetUnixFileMode(_files.Folder, File.GetUnixFileMode(_files.Folder) | UnixFileMode.OtherWrite);
        Assert.Equal(_files.PathOf("node1/checkpoint.secret"), SecretOf("node1"));

        string SecretOf(string data) => Load(
            $"checkpoint.data-directory={_files.PathOf(data)}", "checkpoint.journal.kind=postgresql", "checkpoint.journal.file=",
            "checkpoint.journal.connection-string=Host=127.0.0.1;Database=d;Username=u").Options.SecretFile;
    }

    [Fact(DisplayName = "No secret is made for a file that says it needs none")]
    public void No_secret()
    {
        var faults = NodeText.FaultsOf(() => Load("checkpoint.secret-file="));

        Assert.Contains("set checkpoint.secret-file", Assert.Single(faults), StringComparison.Ordinal);
        Assert.Equal("", Load("checkpoint.insecure-network=on").Options.SecretFile);
    }

    [Fact(DisplayName = "config check names the default secret, and does not make it")]
    public async Task Config_check()
    {
        var secret = _files.PathOf("journal.db.secret");

        var run = await CliRun.OfAsync("config", "check", _file, "--json", "--host-program", HostUnderTest.Program(_files.PathOf("host")));

        Assert.Equal(0, run.ExitCode);
        Assert.Contains($"checkpoint.secret-file is not set, so the secret is in {secret}", run.Out, StringComparison.Ordinal);
        Assert.False(File.Exists(secret));
    }

    private HostConfiguration Load(params string[] settings) => HostConfiguration.Load(_file, settings, process: null);
}
