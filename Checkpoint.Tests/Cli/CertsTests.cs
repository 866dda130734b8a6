using System.Security.Cryptography.X509Certificates;
using Checkpoint.Cli;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Host.Configuration;
using Checkpoint.Tests.Processes;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Tests.Cli;

public sealed class CertsTests : IDisposable
{
    private readonly string _directory = Path.Combine(Directory.CreateTempSubdirectory("certs-").FullName, "tls");

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_directory)!, recursive: true);

    [SmallDiskFact(DisplayName = "A full disk leaves no empty file and no key without its certificate, so the next try works")]
    public async Task Full_disk()
    {
        using var disk = new SmallDisk(_directory, pages: 8);
        disk.Fill(pagesLeft: 1);
        Assert.Equal(ExitCode.LocalFile, (await CliRun.OfAsync("certs", "init", _directory, "--host", "ckpt-a")).ExitCode);
        disk.Free();

        Assert.Empty(Directory.GetFiles(_directory));
        Assert.Equal(ExitCode.Ok, (await CliRun.OfAsync("certs", "init", _directory, "--host", "ckpt-a")).ExitCode);
    }

    [Fact(DisplayName = "certs init makes what a host's configuration takes, with the lines for it; keys are for their owner alone")]
    public async Task Init()
    {
        var run = await CliRun.OfAsync("certs", "init", _directory, "--host", "ckpt-a.example,10.0.0.1", "--host", "::1");

        Assert.Equal(ExitCode.Ok, run.ExitCode);
        var blocks = run.Out.Split("\n\n", StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["# ckpt-a.example", "# ::1"], blocks.Select(block => block.Split('\n')[0]));
        foreach (var block in blocks)
            Assert.NotNull(HostConfiguration.From(NodeText.ParseExactly(block)
                .WithFallback(NodeText.ParseExactly("akka.cluster.seed-nodes = [\"akka.ssl.tcp://checkpoint@127.0.0.1:4711\"]"))
                .WithFallback(NodeText.ParseExactly($"akka.remote.checkpoint-tcp.hostname = \"{block.Split('\n')[0][2..]}\""))
                .WithFallback(NodeText.Parse(NodeText.Right))).Options.Tls);
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(_directory, "ckpt-a.example.pem"));
        Assert.Equal((true, true, false), (certificate.MatchesHostname("ckpt-a.example"), certificate.MatchesHostname("10.0.0.1"), certificate.MatchesHostname("::1")));
        Assert.All(Directory.GetFiles(_directory, "*.key"), key => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(key)));
        Assert.Equal(6, Directory.GetFiles(_directory).Length);
    }

    [Fact(DisplayName = "A host that is added later has a certificate of the same authority; nothing that exists is written to")]
    public async Task Added()
    {
        await CliRun.OfAsync("certs", "init", _directory, "--host", "a");
        var before = Contents();

        var again = await CliRun.OfAsync("certs", "init", _directory, "--host", "b", "--host", "a");
        Assert.Equal((ExitCode.LocalFile, ""), (again.ExitCode, again.Out));
        Assert.Contains("a.pem exists; nothing was made", again.Error);
        Assert.Equal(before, Contents());

        Assert.Equal(ExitCode.Ok, (await CliRun.OfAsync("certs", "init", _directory, "--host", "b")).ExitCode);
        Assert.Equal(before, Contents().Where(file => !Path.GetFileName(file.Key).StartsWith("b.")));
        var added = TlsCredentials.Load(new TlsOptions { Certificate = FileOf("b.pem"), Key = FileOf("b.key"), Authority = FileOf("authority.pem") });
        Assert.Null(added.Untrusted());
    }

    [Theory(DisplayName = "Names that are none, and a directory that cannot be, are refused")]
    [InlineData(ExitCode.Usage, "'a/b' is not a host name or an address", "x", "a/b")]
    [InlineData(ExitCode.LocalFile, "no certificates can be made in /dev/null/x", "/dev/null/x", "a")]
    public async Task Refused(int exitCode, string message, string directory, string host)
    {
        var run = await CliRun.OfAsync("certs", "init", directory, "--host", host);

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains(message, run.Error);
    }

    private string FileOf(string name) => Path.Combine(_directory, name);

    private List<KeyValuePair<string, string>> Contents() =>
        [.. Directory.GetFiles(_directory).Order().Select(file => KeyValuePair.Create(file, File.ReadAllText(file)))];
}
