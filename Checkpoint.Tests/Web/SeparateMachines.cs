using System.Diagnostics;
using Checkpoint.Tests.Caching;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using Checkpoint.Trials;
using Checkpoint.Trials.Partitions;

namespace Checkpoint.Tests.Host.Http;

/// <summary>Three real hosts, each in a network namespace of its own. They use the same ports, as on three machines.</summary>
internal sealed class SeparateMachines : IAsyncDisposable
{
    public const int HttpPort = 4713;

    private const string EtcdUrl = $"http://{PartitionNetwork.OwnAddress}:2379";

    private static readonly string Script = Repository.PathOf("tools/Checkpoint.Trials/Partitions/network.sh");

    /// <summary>It holds the namespaces until its input ends.</summary>
    private readonly Process _network = Process.Start(new ProcessStartInfo("unshare", ["--net", "--mount", Script, "3", "cat"])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!;

    private Process? _etcd;

    public HostCluster Cluster { get; } = HostCluster.Of(3);

    public async Task StartAsync()
    {
        await _network.StandardInput.WriteLineAsync("made");
        Assert.Equal("made", await _network.StandardOutput.ReadLineAsync());
        StartEtcd();
        for (var machine = 1; machine <= 3; machine++)
        {
            Cluster.Launcher = LauncherOf(machine);
            Cluster.Start(
                machine - 1,
                "checkpoint.insecure-network=on",
                "checkpoint.journal.kind=etcd",
                "checkpoint.journal.file=",
                $"checkpoint.journal.etcd.endpoints=[\"{EtcdUrl}\"]",
                $"checkpoint.http.endpoint=0.0.0.0:{HttpPort}",
                $"checkpoint.http.readers=[\"{PartitionNetwork.OwnAddress}\"]",
                $"akka.remote.checkpoint-tcp.hostname={PartitionNetwork.AddressOf(machine)}",
                "akka.remote.checkpoint-tcp.port=4711",
                $"akka.cluster.seed-nodes=[\"akka.tcp://checkpoint@{PartitionNetwork.AddressOf(1)}:4711\"]");
        }

        await Task.WhenAll(Cluster.Started.Select(host => host.ReadyAsync()));
    }

    /// <param name="machine">Null for the operator's machine, which reaches all hosts.</param>
    public string ChromiumAt(int? machine)
    {
        var path = Path.Combine(Cluster.Directory, "chromium");
        File.WriteAllText(path, $"#!/bin/sh\nexec {string.Join(' ', LauncherOf(machine))} {SessionServerSpecs.Chromium()} \"$@\"\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return path;
    }

    /// <summary>Its packets are lost from now on, so the other hosts notice nothing until their detection time has passed.</summary>
    public Task UnplugAsync(int machine) =>
        ProgramRun.TextOfAsync("", [.. LauncherOf(null), "ip", "link", "set", $"to{machine}", "nomaster"], CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        if (_etcd is not null)
        {
            _etcd.Kill();
            await _etcd.WaitForExitAsync();
            _etcd.Dispose();
        }

        await Cluster.DisposeAsync();
        _network.StandardInput.Close();
        await _network.WaitForExitAsync();
        _network.Dispose();
    }

    /// <summary>It is the journal, on the operator's machine. The hosts wait for it.</summary>
    private void StartEtcd()
    {
        var data = Path.Combine(Cluster.Directory, "etcd");
        string[] etcd = ["etcd", $"--data-dir={data}", $"--listen-client-urls={EtcdUrl}", $"--advertise-client-urls={EtcdUrl}"];
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" >\"$0\" 2>&1", $"{data}.log", .. LauncherOf(null), .. etcd]);
        start.KillOnParentExit = true;
        _etcd = Process.Start(start)!;
    }

    private string[] LauncherOf(int? machine) => machine is null
        ? ["nsenter", $"--target={_network.Id}", "--net", "--mount"]
        : [.. LauncherOf(null), "ip", "netns", "exec", $"ckpt-cut{machine}"];
}
