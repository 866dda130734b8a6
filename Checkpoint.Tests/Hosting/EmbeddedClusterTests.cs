using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Hosting;

/// <summary>Hosts inside two applications that name each other as seeds.</summary>
[Trait("Category", "Long")]
public sealed class EmbeddedClusterTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-two-").FullName;
    private readonly int[] _ports = HostCluster.FreePorts(2);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "The second of two hosts with their own journals and secrets is refused with the cure")]
    public async Task Nothing_shared()
    {
        await using var first = await CheckpointHost.StartAsync(Options(0));

        var refused = await Assert.ThrowsAsync<CheckpointHostException>(async () => await (await CheckpointHost.StartAsync(Options(1))).DisposeAsync());

        Assert.Contains("the same checkpoint.secret-file", refused.Message, StringComparison.Ordinal);
        Assert.Contains("the same checkpoint.journal", refused.Message, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A host with other seeds and a journal of its own is refused before it starts when it lacks a port or a directory")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Can_never_meet(bool hasPort)
    {
        var options = Options(0);
        (options.Port, options.DataDirectory) = hasPort ? (options.Port, "") : (0, options.DataDirectory);

        var refused = await Assert.ThrowsAsync<CheckpointHostException>(async () => await (await CheckpointHost.StartAsync(options)).DisposeAsync());

        Assert.Contains("checkpoint.journal.file", refused.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "With TLS two hosts form one cluster without a secret")]
    public async Task Tls_needs_no_secret()
    {
        using var authority = new TestAuthority(_directory, "authority");
        var hocon = $$"""
            checkpoint.journal.file = "{{_directory}}/journal.db"
            checkpoint.tls { enabled = on, authority = "{{authority.PemFile}}", certificate = "{{authority.Issue("host")}}" }
            checkpoint.startup-timeout = 30s
            """;
        await using var first = await CheckpointHost.StartAsync(Options(0, hocon));
        await using var second = await CheckpointHost.StartAsync(Options(1, hocon));

        await using var writer = await CheckpointClient.ConnectAsync(first.ClientOptions);
        await using var written = await writer.OpenOrCreateAsync("safCkpt=shared");
        await written.SetAsync("section", new byte[] { 7 });
        await using var reader = await CheckpointClient.ConnectAsync(second.ClientOptions);
        await using var read = await reader.OpenAsync("safCkpt=shared");
        Assert.Equal([7], (await read.ReadAsync("section")).ToArray());
        Assert.Empty(Directory.GetFiles(_directory, "secret", SearchOption.AllDirectories));
    }

    [Fact(DisplayName = "A template that leaves the connection string empty keeps the host's own SQLite journal")]
    public async Task Empty_connection_string()
    {
        await using var host = await CheckpointHost.StartAsync(new() { DataDirectory = _directory, Hocon = "checkpoint.journal.connection-string = \"\"" });

        Assert.True(File.Exists(Path.Combine(_directory, "journal.db")));
    }

    private CheckpointHostOptions Options(int host, string hocon = "") => new()
    {
        NodeName = $"app{host}",
        Port = _ports[host],
        Seeds = [.. _ports.Select(port => $"127.0.0.1:{port}")],
        DataDirectory = Path.Combine(_directory, $"app{host}"),
        Hocon = $"{TestTimes.Hocon}\n{hocon}",
    };
}
