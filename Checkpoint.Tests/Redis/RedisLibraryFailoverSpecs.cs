using System.Diagnostics;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Redis;

/// <summary>
/// The libraries under "Failover" in REDIS.md, set up as that page says. Everything runs in namespaces of its own, where the
/// manual's host names and port exist, and where a firewall can cut a host off from its peers and its journal.
/// </summary>
[Trait("Category", "Long")]
[Trait("Runs", "Alone")]
[Trait("Area", "RedisLibraries")]
public sealed class RedisLibraryFailoverSpecs(ITestOutputHelper output) : IAsyncLifetime
{
    /// <summary>Only the first host has this group, so the firewall can tell its packets from the others'.</summary>
    private const int FirstHostsGroup = 61_001;

    private static readonly string[] Names = ["ckpt-a.example", "ckpt-b.example", "ckpt-c.example"];
    private static readonly TimeSpan WritesAgainWithin = TimeSpan.FromSeconds(15);

    // These times are above the defaults, so that starting the libraries evicts no host. That makes the limit harder to keep.
    private readonly HostCluster _cluster = HostCluster.WithShortTimes(3, lease: TimeSpan.FromSeconds(1.5), detection: TimeSpan.FromSeconds(3));
    private readonly List<Process> _processes = [];
    private string[] _inside = [];

    private string Folder => _cluster.Directory;

    public async Task InitializeAsync()
    {
        await RunAsync([Repository.PathOf("Checkpoint.Tests/Redis/install-libraries.sh")]);
        Directory.CreateSymbolicLink($"{Folder}/node_modules", Repository.PathOf(".build/redis-libraries/node_modules"));
        await CliRun.OfAsync(["certs", "init", $"{Folder}/tls", .. Names.SelectMany(name => new[] { "--host", name })]);
        File.Copy($"{Folder}/tls/authority.pem", $"{Folder}/authority.pem");
        await RedisUsers.SetAsync($"{Folder}/users", "shop", RedisCluster.Password, ["write:sessions"]);
        await File.WriteAllLinesAsync($"{Folder}/hosts", ["127.0.0.1 localhost", .. Names.Select((name, index) => $"{AddressOf(index)} {name}")]);
    }

    public async Task DisposeAsync()
    {
        _processes.ForEach(process => process.Kill());
        await Task.WhenAll(_processes.Select(process => process.WaitForExitAsync()));
        await _cluster.DisposeAsync();
    }

    [NeedsLibrariesFact(DisplayName = "Each library of the manual writes and hears again within 15 s after its host is killed")]
    public Task Killed() => WritesAgainAsync(host => Task.Run(host.Kill));

    [NeedsLibrariesFact(DisplayName = "Each library of the manual writes and hears again within 15 s after its host hangs")]
    [Trait("Category", "Release")]
    public Task Hangs() => WritesAgainAsync(host => Task.Run(host.Pause));

    [NeedsLibrariesFact(DisplayName = "Each library of the manual writes and hears again within 15 s after its host is cut off from its peers")]
    [Trait("Category", "Release")]
    public async Task Cut_off()
    {
        await WritesAgainAsync(host => RunAsync(
        [
            .. _inside, "nft",
            "add table inet cut; add chain inet cut out { type filter hook output priority 0; }; "
            + $"add rule inet cut out meta skgid {FirstHostsGroup} tcp sport != 6379 drop; "
            + $"add rule inet cut out tcp dport {host.Address.Split(':')[1]} drop",
        ]));

        await _cluster.Started[0].LogsAsync("Redis connections are closed and refused");
        Assert.False(_cluster.Started[0].HasEnded, "the host has ended, so it was not cut off from the journal");
    }

    private static string AddressOf(int host) => $"127.0.0.{host + 11}";

    private static long Now() => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    private static async Task<string> RunAsync(string[] command)
    {
        var run = await NativeRun.OfAsync(command[0], command[1..], socket: "", HostUnderTest.Patience);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }

    private async Task WritesAgainAsync(Func<HostUnderTest, Task> fault)
    {
        var first = await StartClusterAsync();
        var libraries = StartLibraries();
        var info = await RunAsync(
        [
            .. _inside, "redis-cli", "--tls", "--cacert", "authority.pem", "-h", Names[0], "--user", "shop", "--pass", RedisCluster.Password,
            "info", "server",
        ]);
        foreach (var (name, lines) in libraries)
        {
            var host = (await FirstAsync(name, lines, "host ", _ => true)).Split(' ')[1];
            Assert.True(host == Names[0] || info.Contains($"run_id:{host}"), $"{name} does not use the first host");
            await FirstAsync(name, lines, "heard ", _ => true);
        }

        var before = Now();
        await fault(first);
        var after = Now();

        var times = await Task.WhenAll(libraries.Select(async library =>
        {
            await FirstAsync(library.Key, library.Value, "heard ", began => long.Parse(began) > after);
            return (Name: library.Key, Time: TimeSpan.FromMilliseconds(Now() - before));
        }));
        output.WriteLine(string.Join(", ", times.Select(time => $"{time.Name} {time.Time.TotalSeconds:0.0} s")));
        Assert.DoesNotContain(times, time => time.Time > WritesAgainWithin);
    }

    private static async Task<string> FirstAsync(string name, ProcessLines lines, string start, Func<string, bool> matchesRest)
    {
        try
        {
            return await lines.FirstAsync(line => line.StartsWith(start, StringComparison.Ordinal) && matchesRest(line[start.Length..]))
                .WaitAsync(TimeSpan.FromSeconds(40));
        }
        catch (Exception missing) when (missing is TimeoutException or InvalidOperationException)
        {
            throw new TimeoutException($"{name} has printed no such line '{start}':\n{string.Join('\n', lines.Lines.TakeLast(20))}", missing);
        }
    }

    private async Task<HostUnderTest> StartClusterAsync()
    {
        var etcd = Start(
        [
            "unshare", "--net", "--mount", "sh", "-ec",
            "ip link set lo up; mount --bind hosts /etc/hosts; exec etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 "
            + "--advertise-client-urls http://127.0.0.1:2379",
        ]);
        await etcd.FirstAsync(line => line.Contains("ready to serve client requests")).WaitAsync(HostUnderTest.Patience);
        _inside = ["nsenter", "--net", "--mount", $"--target={_processes[0].Id}", $"--wd={Folder}"];
        _cluster.Settings.AddRange(
        [
            "checkpoint.journal.kind=etcd", "checkpoint.journal.file=", "checkpoint.journal.etcd.endpoints=[\"http://127.0.0.1:2379\"]",
            $"checkpoint.redis.users-file={Folder}/users",
        ]);

        // The oldest host is the master, so the first one starts before the others.
        _cluster.Launcher = [.. _inside, "setpriv", $"--regid={FirstHostsGroup}", "--clear-groups", "--pdeathsig=keep"];
        var first = await StartHostAsync(0);
        _cluster.Launcher = _inside;
        await Task.WhenAll(StartHostAsync(1), StartHostAsync(2));
        return first;
    }

    private Task<HostUnderTest> StartHostAsync(int index) => _cluster.RunAsync(
        index,
        $"checkpoint.redis.endpoint={AddressOf(index)}:6379",
        $"checkpoint.redis.announce={Names[index]}",
        $"checkpoint.redis.certificate={Folder}/tls/{Names[index]}.pem",
        $"checkpoint.redis.key={Folder}/tls/{Names[index]}.key");

    private Dictionary<string, ProcessLines> StartLibraries()
    {
        var programs = Repository.PathOf("Checkpoint.Tests/Redis/Libraries");

        // Node.js looks for the libraries beside the sample.
        foreach (var sample in Directory.GetFiles(Repository.PathOf("samples/sentinel")))
            File.Copy(sample, $"{Folder}/{Path.GetFileName(sample)}");
        var configuration = File.ReadLines(Repository.PathOf("docs/REDIS.md"))
            .Single(line => line.StartsWith(Names[0], StringComparison.Ordinal))
            .Replace("PASSWORD", RedisCluster.Password);
        return new()
        {
            ["redis-py"] = Start([.. _inside, "/usr/bin/python3", $"{programs}/failover.py", "redis_py.py"]),
            ["node-redis"] = Start([.. _inside, "node", $"{programs}/failover.mjs", $"{Folder}/node-redis.mjs"]),
            ["ioredis"] = Start([.. _inside, "node", $"{programs}/failover.mjs", $"{Folder}/ioredis.mjs"]),
            ["StackExchange.Redis"] = Start(
                [.. _inside, "env", "SSL_CERT_FILE=authority.pem", "dotnet", "exec", GetType().Assembly.Location, $"Redis={configuration}"]),
        };
    }

    private ProcessLines Start(string[] command)
    {
        var process = new Process
        {
            StartInfo = new(command[0], command[1..])
            {
                WorkingDirectory = Folder,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                KillOnParentExit = true,
                Environment = { ["REDIS_PASSWORD"] = RedisCluster.Password },
            },
        };
        var lines = new ProcessLines(process);
        process.Start();
        _processes.Add(process);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return lines;
    }

    private sealed class NeedsLibrariesFactAttribute()
        : NeedsFactAttribute(Root, "etcd", "ip", "nft", "npm", "redis-cli", "/usr/lib/python3/dist-packages/redis");
}
