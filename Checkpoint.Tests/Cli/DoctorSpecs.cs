using System.Net;
using System.Net.Sockets;
using Checkpoint.Cli;
using Checkpoint.Tests.Processes;
using static Checkpoint.Tests.Tidy.Repository;

namespace Checkpoint.Tests.Cli;

/// <summary><c>doctor</c> before a host is started, with the real checkpointd.</summary>
[Trait("Category", "Long")]
public sealed class DoctorSpecs : IAsyncLifetime
{
    private const string Nowhere = "/nowhere/h.sock";

    private readonly HostCluster _cluster = HostCluster.Of(2);

    private string File => Path.Combine(_cluster.Directory, "doctor.conf");

    private string Tls => Path.Combine(_cluster.Directory, "tls");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact(DisplayName = "doctor finds a port that is taken, and a seed where nobody listens")]
    public async Task Ports()
    {
        using var taken = new TcpListener(IPEndPoint.Parse(_cluster.AddressOf(0)));
        taken.Start();

        var findings = await FindAsync();

        Assert.Contains(findings, finding => finding.StartsWith($"akka.remote.checkpoint-tcp.port: {_cluster.AddressOf(0)} cannot be listened on: Address already in use\n  next: 'ss -ltnp", StringComparison.Ordinal));
        Assert.Contains(findings, finding => finding.StartsWith($"cannot connect to {_cluster.AddressOf(1)}: Connection refused\n  next: start that host", StringComparison.Ordinal));
        Assert.Equal(2, findings.Count);
    }

    [Fact(DisplayName = "doctor finds a port that nothing comes through")]
    public async Task Blocked()
    {
        // The backlog is full and nobody accepts: the kernel drops what comes, as a firewall does.
        using var deaf = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        deaf.Bind(IPEndPoint.Parse(_cluster.AddressOf(1)));
        deaf.Listen(0);
        using var first = new TcpClient();
        await first.ConnectAsync(IPEndPoint.Parse(_cluster.AddressOf(1)));

        Assert.Contains("let TCP port ", Assert.Single(await FindAsync()));
    }

    [Fact(DisplayName = "doctor finds a certificate that has expired, one for another name, and one of an authority that is not trusted")]
    public async Task Certificates()
    {
        await CliRun.OfAsync("certs", "init", Tls, "--host", "127.0.0.1", "--host", "other.example");
        await CliRun.OfAsync("certs", "init", $"{Tls}/strange", "--host", "127.0.0.1");
        using var old = new TestAuthority(_cluster.Directory, "old", age: TimeSpan.FromDays(9));

        Assert.Contains("NotTimeValid", await CertificateAsync(old.Issue("expired"), "", old.PemFile));
        Assert.Contains("is not a name of the certificate", await CertificateAsync($"{Tls}/other.example.pem", $"{Tls}/other.example.key", $"{Tls}/authority.pem"));
        Assert.Contains("is not valid here", await CertificateAsync($"{Tls}/127.0.0.1.pem", $"{Tls}/127.0.0.1.key", $"{Tls}/strange/authority.pem"));
    }

    [Fact(DisplayName = "doctor finds limits of descriptors and memory that are below what is configured")]
    public async Task Limits()
    {
        var findings = await FindAsync("prlimit --data=805306368 --nofile=600:600", "checkpoint.replication.memory-max = 1 GiB");

        Assert.Contains(findings, finding => finding.StartsWith("checkpoint.replication.memory-max = 1073741824, must be at most", StringComparison.Ordinal));
        Assert.Contains(await FindAsync("prlimit --nofile=600:600"), finding =>
            finding.StartsWith("note: checkpoint.gateway.clients-max would be lowered from its default 512 to 108: RLIMIT_NOFILE = 600\n  next: raise that limit", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "doctor succeeds at a host that has only lowered a default, and says so in a note")]
    public async Task Lowered_default()
    {
        await using var single = HostCluster.Of(1);
        single.Launcher = ["prlimit", "--nofile=600:600"];
        await single.StartAllAsync();

        var run = await CliRun.OfAsync("doctor", "--socket", single.SocketPath(0));

        Assert.Contains("note: checkpoint.gateway.clients-max is lowered", run.Out);
        Assert.Equal(ExitCode.Ok, run.ExitCode);
    }

    [Fact(DisplayName = "doctor finds a secret file that holds none")]
    public async Task Secret()
    {
        var secret = Path.Combine(_cluster.Directory, "secret");
        await System.IO.File.WriteAllTextAsync(secret, "open sesame");
        System.IO.File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.UserWrite);

        Assert.StartsWith($"checkpoint.secret-file cannot be used: {secret} holds no secret", Assert.Single(await FindAsync("", $"checkpoint.secret-file = \"{secret}\"")));
    }

    [SmallDiskFact(DisplayName = "doctor finds a disk that is full")]
    public async Task Disk()
    {
        using var disk = new SmallDisk(Path.Combine(_cluster.Directory, "small"), pages: 8);

        var findings = await FindAsync("", $"checkpoint.data-directory = \"{disk.Path}/node\"");

        Assert.Contains(findings, finding => finding.StartsWith($"{disk.Path} has 32 KiB free", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "doctor finds that this host's journal is not that of the others, and says nothing when it is")]
    public async Task Journal()
    {
        var other = _cluster.Start(1);
        await other.ReadyAsync();
        var own = Path.Combine(_cluster.Directory, "own.db");
        System.IO.File.Copy(Path.Combine(_cluster.Directory, "journal.db"), own); // Without what the log has: a journal that knows no view.

        Assert.Empty(await FindAsync());
        Assert.Contains("all hosts of a cluster share one journal\n  next: ", Assert.Single(await FindAsync("", $"checkpoint.journal.file = \"{own}\"")));
        Assert.StartsWith($"cannot connect to {_cluster.AddressOf(0)}", Assert.Single(await FindAsync(index: 1))); // Its own ports are its own.
        Assert.DoesNotContain(other.Log, line => line.Contains("Welcome", StringComparison.Ordinal)); // Nobody has joined.
    }

    [Fact(DisplayName = "doctor finds that another host has a certificate of an authority that this one does not trust")]
    public async Task Strange_authority()
    {
        await CliRun.OfAsync("certs", "init", Tls, "--host", "127.0.0.1");
        await CliRun.OfAsync("certs", "init", $"{Tls}/strange", "--host", "127.0.0.1");
        _cluster.UseTls($"{Tls}/authority.pem");
        await _cluster.Start(1, $"checkpoint.tls.certificate={Tls}/127.0.0.1.pem", $"checkpoint.tls.key={Tls}/127.0.0.1.key").ReadyAsync();

        var own = await FindAsync("", CertificateOf(Tls));
        var strange = await FindAsync("", CertificateOf($"{Tls}/strange"));

        Assert.Empty(own);
        Assert.Matches($"^cannot connect to {_cluster.AddressOf(1)}: .*certificate.*\n  next: give both hosts certificates of one authority", Assert.Single(strange));

        static string CertificateOf(string directory) =>
            $"checkpoint.tls {{ certificate = \"{directory}/127.0.0.1.pem\", key = \"{directory}/127.0.0.1.key\", authority = \"{directory}/authority.pem\" }}";
    }

    [Fact(DisplayName = "Of a host that runs, doctor finds clocks that are apart, limits that it had to lower, and who is missing")]
    public async Task Running()
    {
        const string GivenUp = "but no machine that you have given up. Leave such a machine off";
        await using var host = FakeGateway.Answering(Samples.Answer);

        var run = await CliRun.OfAsync("doctor", "--socket", host.Path);

        Assert.Equal(
            (ExitCode.Refused, $"""
                the clocks of the hosts are 1.5 s apart: sections expire by the primary's clock
                  next: run chrony or another NTP client on every machine; 'checkpoint status' shows whose clock it is
                node3 at 127.0.0.1:4713 is missing since 2023-11-14T22:13:20.000Z
                  next: start node3 again, {GivenUp}, and use 'checkpoint cluster replace' or 'checkpoint drain node3'
                node2 at 127.0.0.1:4712 is missing since 2023-11-14T22:13:21.500Z
                  next: start node2 again, {GivenUp}, and use 'checkpoint cluster replace' or 'checkpoint drain node2'
                note: checkpoint.gateway.clients-max is lowered from its default 512 to 64: RLIMIT_NOFILE = 512
                  next: raise that limit (systemd: LimitNOFILE=, TasksMax=, MemoryMax=) and start the host again, or set the key to what can be had

                """),
            (run.ExitCode, OfHost(run.Out)));
    }

    [Fact(DisplayName = "doctor finds that the host's socket is not for this user")]
    public async Task Permission()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);
        System.IO.File.SetUnixFileMode(host.Path, OtherUser.IsRoot ? UnixFileMode.UserRead | UnixFileMode.UserWrite : UnixFileMode.None);
        var directory = Directory.CreateDirectory(Path.Combine(_cluster.Directory, "other")).FullName;
        foreach (var path in (string[])[_cluster.Directory, directory])
            System.IO.File.SetUnixFileMode(path, (UnixFileMode)0b111_101_101);
        await using var doctor = CliProcess.StartAsOther(directory, "doctor", "--socket", host.Path);

        var (exitCode, output, error) = await doctor.EndAsync();

        Assert.Equal((ExitCode.Refused, ""), (exitCode, error));
        Assert.Matches("^[^ ]+ may not use the host's socket: .*permission denied.*\n  next: call it as root, .*\n$", OfHost(output));
    }

    /// <summary>The machine may have C libraries installed, which doctor lists last.</summary>
    private static string OfHost(string output) => output.Split("a C program will load ")[0];

    private async Task<string> CertificateAsync(string certificate, string key, string authority) => Assert.Single(await FindAsync("", $$"""
        checkpoint.tls { enabled = on, certificate = "{{certificate}}", key = "{{key}}", authority = "{{authority}}" }
        akka.cluster.seed-nodes = ["akka.ssl.tcp://checkpoint@{{_cluster.AddressOf(0)}}"]
        """));

    /// <param name="launcher">What starts checkpointd in its own place.</param>
    private async Task<IReadOnlyList<string>> FindAsync(string launcher = "", string more = "", int index = 0)
    {
        await System.IO.File.WriteAllTextAsync(File, $"include \"{PathOf("hocon/node1.conf")}\"\n{string.Join('\n', _cluster.LinesOf(index))}\n{more}\n");
        var program = HostUnderTest.Program(Path.Combine(_cluster.Directory, "checkpointd"), launcher);
        var run = await CliRun.OfAsync("doctor", File, "--host-program", program, "--socket", Nowhere);
        Assert.Equal("", run.Error);
        var isFine = run.Out.StartsWith("no host answers here, and nothing is found that would keep it from working\n  next: ", StringComparison.Ordinal);
        Assert.Equal(isFine ? ExitCode.Unreachable : ExitCode.Refused, run.ExitCode);
        var all = OfHost(run.Out).TrimEnd('\n').Replace("\n  next: ", "\r").Split('\n')
            .Select(finding => finding.Replace("\r", "\n  next: "));
        return [.. all.Skip(isFine ? 1 : 0)];
    }
}
