using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Cli;

[Trait("Category", "Long")]
public sealed class ServeSpecs : IDisposable
{
    private readonly Scratch _home = new();

    private static string HostProgram => Path.ChangeExtension(HostUnderTest.Assembly(), null);

    /// <summary>A host that is installed on the machine of the tests would win.</summary>
    private string Socket => DefaultSocket.IsHostInstalled() ? DefaultSocket.OfServe(_home.Folder) : "";

    public void Dispose() => _home.Dispose();

    [Fact(DisplayName = "With a home that is too long for a socket's path, serve tells programs to use the connection string")]
    public async Task Long_home()
    {
        var home = Directory.CreateDirectory(_home.PathOf(new string('h', 100))).FullName;

        await using var serve = CliProcess.StartIn(
            $"HOME={home} exec \"$@\"", "serve", "--host-program", HostUnderTest.ProgramWithLongTimes(_home.PathOf("checkpointd")));

        var line = "";
        while (line?.Contains("Ctrl-C", StringComparison.Ordinal) == false)
            line = await serve.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience);
        Assert.StartsWith("Programs need the connection string, because the socket's path is longer", line, StringComparison.Ordinal);

        // After a kill, its host would still write into the home while that is deleted.
        Signals.Send(serve.Pid, Signal.Term);
        Assert.Equal(ExitCode.Ok, (await serve.EndAsync()).ExitCode);
    }

    [Fact(DisplayName = "Programs find serve with no option; it replaces a killed host, keeps content over a restart, and takes its hosts along when it is killed")]
    public async Task Serves()
    {
        var data = _home.PathOf($"a \"long\"; path {new string('x', 100)}");
        string connection;
        await using (var first = Serve("--hosts", "2", "--data", data))
        {
            connection = await ConnectionStringAsync(first);
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(data));
            Assert.Equal("", (await CommandAsync("put", "orders", "7", "hello")).Error);
            Assert.Contains("10", await HelloInCAsync(), StringComparison.Ordinal);
            Assert.Contains("is using", (await CommandAsync("serve", "--data", data, "--host-program", HostProgram)).Error, StringComparison.Ordinal);

            var link = DefaultSocket.OfServe(_home.Folder);
            File.Delete(link);
            await Eventually.TrueAsync("the link is back", () => Task.FromResult(File.Exists(link)));
            await using var client = await CheckpointClient.ConnectAsync($"SocketPath={link}");
            var orders = await client.OpenOrCreateAsync("orders");
            var killed = client.HostName;
            Signals.Send(int.Parse(File.ReadAllText($"{data}/{killed}/checkpointd.pid"), CultureInfo.InvariantCulture), Signal.Kill);
            await Eventually.TrueAsync("the other host", () => Task.FromResult(client.HostName is { Length: > 0 } name && name != killed));
            await orders.SetAsync("8", "world"u8.ToArray());
            await Eventually.TrueAsync("the restart", async () => (await CommandAsync("status", "--expect", "2")).ExitCode == ExitCode.Ok);
            Signals.Send(first.Pid, Signal.Term);
            Assert.Equal(ExitCode.Ok, (await first.EndAsync()).ExitCode);
        }

        Assert.Contains("stores of 2 hosts", (await CommandAsync("serve", "--hosts", "1", "--data", data, "--host-program", HostProgram)).Error, StringComparison.Ordinal);
        await using var second = Serve("--data", data);
        Assert.Equal(connection, await ConnectionStringAsync(second));
        Assert.Equal("helloworld", (await CommandAsync("get", "orders", "7", "8")).Out);
        await using (var remote = await CheckpointClient.ConnectAsync(connection))
            Assert.NotNull(await remote.TryOpenAsync("orders"));
        Signals.Send(second.Pid, Signal.Kill);
        await Eventually.TrueAsync("the end of its hosts", () => Task.FromResult(Directory.GetFiles(data, "*.pid", SearchOption.AllDirectories) is []));
    }

    [Fact(DisplayName = "serve moves away from busy ports even after a kill, warns of restored content, and links to a page that shows it")]
    public async Task Busy_ports()
    {
        string connection;
        await using (var first = Serve("--hosts", "2"))
        {
            connection = await ConnectionStringAsync(first);
            await CommandAsync("put", "orders", "7", "hello", "--retention", "1h");
            Signals.Send(first.Pid, Signal.Term);
            await first.EndAsync();
        }

        Array.ForEach(Directory.GetFiles(_home.Folder, "stopped", SearchOption.AllDirectories), File.Delete); // As after a kill.
        var address = IPEndPoint.Parse(connection.Split(',')[0]);
        using var taken = new TcpListener(address);
        taken.Start();
        await using var second = Serve();
        using var line = JsonDocument.Parse((await second.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience))!);
        Assert.Equal("hello", (await CommandAsync("get", "orders", "7")).Out);
        Assert.Contains("orders", await ContentOfAsync(new(line.RootElement.GetProperty("contentPage").GetString()!)), StringComparison.Ordinal);

        // Restored content is checked after the hosts are announced, and a stop ends that check.
        await Eventually.TrueAsync("the check", () => Task.FromResult(second.ErrorSoFar.Contains("restored", StringComparison.Ordinal)));
        Signals.Send(second.Pid, Signal.Term);
        Assert.Matches($"(?s)port {address.Port} is in use.*checkpoint retention orders forever", (await second.EndAsync()).Error);

        var refused = await CommandAsync("serve", "--port", $"{address.Port}", "--host-program", HostProgram);
        Assert.Equal((ExitCode.LocalFile, true), (refused.ExitCode, refused.Error.Contains($"port {address.Port} is in use", StringComparison.Ordinal)));
    }

    [Fact(DisplayName = "A failed start of three hosts shows no stack trace, and does not forbid one host")]
    public async Task Failed_start()
    {
        _home.Write("failing", """
            #!/bin/sh
            mkdir -p "${2%.conf}"
            echo 'now ERROR node Akka.Remote -: bind failed | System.Exception: no    at Akka.Remote.Bind()'
            printf 'Unhandled exception\n   at Akka.Start()\n' >&2
            exit 4
            """);
        File.SetUnixFileMode(_home.PathOf("failing"), UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var failed = await CommandAsync("serve", "--hosts", "3", "--host-program", _home.PathOf("failing"));

        await using var serve = Serve("--hosts", "1");
        Assert.DoesNotContain(',', await ConnectionStringAsync(serve));
        Assert.DoesNotContain("at Akka", failed.Error, StringComparison.Ordinal);
        Signals.Send(serve.Pid, Signal.Term);
        await serve.EndAsync();
    }

    [Fact(DisplayName = "serve leaves a directory with other files alone")]
    public async Task Other_files()
    {
        _home.Write("notes.txt", "mine");

        var run = await CliRun.OfAsync("serve", "--data", _home.Folder, "--host-program", HostProgram);

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.Single(Directory.GetFileSystemEntries(_home.Folder));
    }

    [Theory(DisplayName = "An installed host wins over serve, even while it is down")]
    [InlineData("etc/checkpoint/node.conf")]
    [InlineData("run/checkpoint/other")]
    public void Installed_wins(string file)
    {
        var link = DefaultSocket.OfServe(_home.Folder);
        Assert.Equal(DefaultSocket.OfSystem, DefaultSocket.Find(_home.Folder, _home.Folder));
        Directory.CreateDirectory(Path.GetDirectoryName(link)!);
        File.CreateSymbolicLink(link, "stopped");
        Assert.Equal(link, DefaultSocket.Find(_home.Folder, _home.Folder));

        Directory.CreateDirectory(Path.GetDirectoryName(_home.PathOf(file))!);
        _home.Write(file, "");

        Assert.Equal(DefaultSocket.OfSystem, DefaultSocket.Find(_home.Folder, _home.Folder));
    }

    [Theory(DisplayName = "put takes no mistyped option as its text, and credentials without --host get a warning")]
    [InlineData("has no option --colocated", "put", "a", "b", "--colocated")]
    [InlineData("two texts", "put", "a", "b", "--text", "two", "words")]
    [InlineData("--secret-file has no effect", "list", "--secret-file", "secret")]
    public async Task Not_silent(string message, params string[] arguments) => Assert.Contains(message, (await CommandAsync(arguments)).Error, StringComparison.Ordinal);

    [Fact(DisplayName = "serve --redis prints an address with a password, which stays the same and finds its keys after a restart")]
    public async Task Redis()
    {
        string? first = null;
        for (var start = 1; start <= 2; start++)
        {
            await using var serve = Serve("--redis", "--data", _home.PathOf("data"));
            var line = await serve.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience);
            var address = new Uri(JsonElement.Parse(line!).GetProperty("redis").GetString()!);
            using var client = await RespClient.ConnectAsync(address.Port, (first ??= address.UserInfo).Split(':'));
            Assert.Equal((first, start), (address.UserInfo, (await client.CallAsync("INCR", "starts")).Number));
            Signals.Send(serve.Pid, Signal.Term);
            Assert.Equal(ExitCode.Ok, (await serve.EndAsync()).ExitCode);
        }
    }

    private static async Task<string> ConnectionStringAsync(CliProcess serve)
    {
        using var line = JsonDocument.Parse(await serve.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience) ?? throw new InvalidOperationException((await serve.EndAsync()).Error));
        return line.RootElement.GetProperty("connectionString").GetString()!;
    }

    /// <summary>Asks as the page's script does.</summary>
    private async Task<string> ContentOfAsync(Uri link)
    {
        using var status = JsonDocument.Parse((await CommandAsync("status", "--json")).Out);
        var first = status.RootElement.GetProperty("nodes").EnumerateArray().Single(node => node.GetProperty("node").GetString() == "node1");
        var text = System.Text.Encoding.ASCII.GetBytes($"P {link.Authority} {first.GetProperty("host").GetString()!.Split('#')[1]}");
        var proof = HMACSHA256.HashData(Convert.FromHexString(link.Fragment["#key=".Length..]), text);
        using var http = new HttpClient(new HttpClientHandler { UseProxy = false });
        return await http.GetStringAsync(new Uri(link, $"content/checkpoints?proof={Convert.ToHexString(proof)}"));
    }

    private CliProcess Serve(params string[] more) => CliProcess.StartIn(
        $"HOME={_home.Folder} exec \"$@\"", ["serve", "--json", "--host-program", HostUnderTest.ProgramWithLongTimes(_home.PathOf("checkpointd")), .. more]);

    private Task<CliRun> CommandAsync(params string[] arguments) =>
        CliRun.OfAsync(arguments, "", CancellationToken.None, new() { ["HOME"] = _home.Folder, ["CHECKPOINT_SOCKET"] = Socket });

    private async Task<string> HelloInCAsync()
    {
        await NativeBuild.CompileAsync(_home.PathOf("hello"), Repository.PathOf("samples/c/hello.c"), "-lSaCkpt");
        return (await NativeRun.OfAsync(_home.PathOf("hello"), [], Socket, HostUnderTest.Patience, ("HOME", _home.Folder))).Out;
    }
}
