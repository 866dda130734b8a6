using System.Diagnostics;
using System.Net.NetworkInformation;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>The clients of nutcracker share its one connection to the host, which it closes at OOM.</summary>
[Trait("Category", "Release")]
public sealed class RedisProxySpecs : ConnectedRedisTests
{
    // Debian installs the program in a directory that only root has on its PATH.
    [NeedsFact(NeedsFactAttribute.Root, "nutcracker", DisplayName = "A command beyond a limit fails no other command behind nutcracker")]
    public async Task Limits()
    {
        string[] refused = ["SETRANGE k 100000000 x", $"GET {new string('k', 70_000)}", "EVAL string.rep('x',1e9) 1 k"];
        var ports = HostCluster.FreePorts(2);
        var file = $"{Cluster.Users}.yml";
        await File.WriteAllTextAsync(file, $"""
            keys:
              listen: 127.0.0.1:{ports[0]}
              redis: true
              redis_auth: {RedisCluster.Password}
              servers:
                - 127.0.0.1:{Cluster.Ports[0]}:1
            """);
        string[] options = ["--conf-file", file, "--mbuf-size", "131072", "--stats-addr", "127.0.0.1", "--stats-port", $"{ports[1]}"];
        var start = new ProcessStartInfo("nutcracker", options) { RedirectStandardError = true, KillOnParentExit = true };
        using var proxy = Process.Start(start)!;
        try
        {
            await Eventually.TrueAsync("nutcracker listens", () => Task.FromResult(
                IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == ports[0])));
            using var client = await RespClient.ConnectAsync(ports[0], RedisCluster.Password);

            foreach (var (index, command) in refused.Index())
                Assert.Matches($"^-LIMIT [^\n]*; :{index + 1}$", await client.SayAsync($"{command}; INCR n"));
        }
        finally
        {
            proxy.Kill();
        }
    }
}
