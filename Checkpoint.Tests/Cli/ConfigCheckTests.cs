using Checkpoint.Cli;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Cli;

/// <summary><c>config check</c> with the real checkpointd.</summary>
public sealed class ConfigCheckTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("config-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "config check says every fault of a configuration at once, starts nothing, and ends with 5")]
    public async Task Faults()
    {
        var run = await CheckAsync("""
            checkpoint {
              nodename = a
              drain-timeout = 1h
              tls { enabled = on, certificate = "none.pem" }
            }
            """);

        Assert.Equal((ExitCode.LocalFile, ""), (run.ExitCode, run.Error));
        var lines = run.Out.Split('\n');
        Assert.Equal($"{File}: {lines.Length - 2} error(s)", lines[0]);
        Assert.Contains("  checkpoint.nodename is not a key, did you mean checkpoint.node-name?", lines);
        Assert.Contains(lines, line => line.StartsWith("  checkpoint.drain-timeout = 1h, must be", StringComparison.Ordinal));
        Assert.Contains("  checkpoint.tls.certificate = none.pem, there is no such file", lines);
        Assert.Equal([File, Program], Directory.GetFileSystemEntries(_directory).Order());
    }

    [Fact(DisplayName = "A certificate for another name is a fault; with its own name nothing is wrong")]
    [Trait("Category", "Long")]
    public async Task Certificate_name()
    {
        await CliRun.OfAsync("certs", "init", $"{_directory}/tls", "--host", "127.0.0.1", "--host", "b.example");

        var wrong = await CheckAsync(Node("b.example"));
        var right = await CheckAsync(Node("127.0.0.1"));

        Assert.Equal(
            $"{File}: 1 error(s)\n  akka.remote.checkpoint-tcp.hostname = 127.0.0.1, is not a name of the certificate {_directory}/tls/b.example.pem: the other hosts would refuse it\n",
            wrong.Out);
        Assert.Equal((ExitCode.Ok, $"{File}: nothing is wrong\n", ""), (right.ExitCode, right.Out, right.Error));
    }

    [Fact(DisplayName = "The settings that all hosts share include the journal's kind and prefix")]
    [Trait("Category", "Long")]
    public async Task Shared_settings()
    {
        await System.IO.File.WriteAllTextAsync(File, $$"""
            include "{{Tidy.Repository.PathOf("hocon/node1.conf")}}"
            checkpoint.replication.memory-max = 64MiB
            checkpoint.journal { kind = etcd, file = "", etcd { endpoints = ["http://127.0.0.1:1"], prefix = "/shop/" } }
            """);

        var run = await Native.NativeRun.OfAsync(HostUnderTest.Program(Program), ["--config", File, "--shared-settings"], socket: "", HostUnderTest.Patience);

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Matches("(?si)memory-max = .*journal.kind = etcd\n.*prefix = /shop/\n", run.Out);
    }

    [Fact(DisplayName = "Without a checkpointd, config check says where it has looked")]
    public async Task No_program()
    {
        var run = await CliRun.OfAsync(["config", "check", "x"], "", CancellationToken.None, new() { ["CHECKPOINT_HOME"] = _directory });

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.StartsWith($"checkpoint: no checkpointd is at {_directory}/.build/", run.Error);
    }

    private string File => Path.Combine(_directory, "a.conf");

    private string Program => Path.Combine(_directory, "checkpointd");

    private string Node(string certificate) => $$"""
        include "{{Tidy.Repository.PathOf("hocon/node1.conf")}}"
        checkpoint.tls {
          enabled = on
          certificate = "{{_directory}}/tls/{{certificate}}.pem"
          key = "{{_directory}}/tls/{{certificate}}.key"
          authority = "{{_directory}}/tls/authority.pem"
        }
        akka.cluster.seed-nodes = ["akka.ssl.tcp://checkpoint@127.0.0.1:4711"]
        """;

    private async Task<CliRun> CheckAsync(string text)
    {
        await System.IO.File.WriteAllTextAsync(File, text);
        return await CliRun.OfAsync("config", "check", File, "--host-program", HostUnderTest.Program(Program));
    }
}
