using System.Diagnostics;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using Microsoft.Playwright;

namespace Checkpoint.Tests.Caching;

/// <summary>samples/SessionServer, as two machines of a web site run it.</summary>
[Trait("Category", "Long")]
public sealed class SessionServerSpecs
{
    private static readonly TimeSpan Patience = HostUnderTest.Patience;

    [Fact(DisplayName = "Who has logged in with a browser at one web server goes on at the other after kill -9 of the first, and after that of a host, without a page lost")]
    public async Task Session_survives()
    {
        await using var cluster = HostCluster.Of(3);
        var hosts = await cluster.StartAllAsync();
        var both = await Task.WhenAll(WebServer.StartAsync(hosts, cluster.Directory + "/web1"), WebServer.StartAsync(hosts, cluster.Directory + "/web2")); // Each of them makes a first key.
        using var first = both[0];
        using var second = both[1];
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = Chromium() });
        var page = await browser.NewPageAsync();
        page.SetDefaultTimeout((float)Patience.TotalMilliseconds);

        await page.GotoAsync(first.Address);
        await page.FillAsync("[name=name]", "Alice");
        await page.ClickAsync("button");
        Assert.StartsWith($"Alice, page 1, from process {first.Id} through ", await page.InnerTextAsync("pre"), StringComparison.Ordinal);
        Assert.StartsWith($"Alice, page 2, from process {second.Id} through ", await TextAsync(second), StringComparison.Ordinal);
        Assert.StartsWith($"Alice, page 3, from process {first.Id} through ", await TextAsync(first), StringComparison.Ordinal);

        first.Kill();
        var text = await TextAsync(second);
        Assert.StartsWith($"Alice, page 4, from process {second.Id} through ", text, StringComparison.Ordinal);

        hosts.Single(host => text.EndsWith(host.Name, StringComparison.Ordinal)).Kill();
        Assert.StartsWith("Alice, page 5, ", await TextAsync(second), StringComparison.Ordinal);

        async Task<string> TextAsync(WebServer server) => await (await page.GotoAsync(server.Address))!.TextAsync();
    }

    internal static string Chromium() => Array.Find(["/usr/bin/chromium-headless-shell", "/usr/bin/chromium"], File.Exists)
        ?? throw new FileNotFoundException("there is no browser: apt-get install chromium-headless-shell, or run ./test.sh --long, which does");

    private sealed class WebServer : IDisposable
    {
        private readonly Process _process;

        private WebServer(Process process, string address) => (_process, Address) = (process, address);

        public string Address { get; }

        public int Id => _process.Id;

        /// <param name="home">Its own, as on a machine of its own: .NET keeps keys there when nobody says where else.</param>
        public static async Task<WebServer> StartAsync(IEnumerable<HostUnderTest> hosts, string home)
        {
            var program = HostUnderTest.Assembly().Replace("Checkpoint.Host", "samples/SessionServer", StringComparison.Ordinal).Replace("checkpointd.dll", "SessionServer.dll", StringComparison.Ordinal);
            var process = new Process
            {
                StartInfo = new ProcessStartInfo(
                    "dotnet",
                    [
                        "exec", program, "--urls", "http://127.0.0.1:0", "--Checkpoint:SecretFile", TestSecret.File,
                        .. hosts.SelectMany((host, index) => new[] { $"--Checkpoint:ContactPoints:{index}", host.Address }),
                    ])
                {
                    WorkingDirectory = Repository.PathOf("samples/SessionServer"),
                    Environment = { ["HOME"] = Directory.CreateDirectory(home).FullName },
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                    KillOnParentExit = true,
                },
            };
            process.Start();
            var lines = new ProcessLines(process);
            process.BeginOutputReadLine();
            process.BeginErrorReadLine();
            const string Listening = "Now listening on: ";
            var line = await lines.FirstAsync(line => line.Contains(Listening, StringComparison.Ordinal)).WaitAsync(Patience);
            return new WebServer(process, line[(line.IndexOf(Listening, StringComparison.Ordinal) + Listening.Length)..]);
        }

        public void Kill() => Signals.Send(Id, Signal.Kill);

        public void Dispose()
        {
            _process.Kill();
            _process.Dispose();
        }
    }
}
