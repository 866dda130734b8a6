using System.Globalization;
using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Cli;

public sealed class ServeSpecs : IDisposable
{
    private readonly Scratch _home = new();

    private static string HostProgram => Path.ChangeExtension(HostUnderTest.Assembly(), null);

    /// <summary>A host that is installed on the machine of the tests would win.</summary>
    private string Socket => DefaultSocket.IsHostInstalled() ? DefaultSocket.OfServe(_home.Folder) : "";

    public void Dispose() => _home.Dispose();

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

    private static async Task<string> ConnectionStringAsync(CliProcess serve)
    {
        using var line = JsonDocument.Parse(await serve.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience) ?? throw new InvalidOperationException((await serve.EndAsync()).Error));
        return line.RootElement.GetProperty("connectionString").GetString()!;
    }

    private CliProcess Serve(params string[] more) => CliProcess.StartIn($"HOME={_home.Folder} exec \"$@\"", ["serve", "--json", "--host-program", HostProgram, .. more]);

    private Task<CliRun> CommandAsync(params string[] arguments) =>
        CliRun.OfAsync(arguments, "", CancellationToken.None, new() { ["HOME"] = _home.Folder, ["CHECKPOINT_SOCKET"] = Socket });

    private async Task<string> HelloInCAsync()
    {
        await NativeBuild.CompileAsync(_home.PathOf("hello"), Repository.PathOf("samples/c/hello.c"), "-lSaCkpt");
        return (await NativeRun.OfAsync(_home.PathOf("hello"), [], Socket, HostUnderTest.Patience, ("HOME", _home.Folder))).Out;
    }
}
