using Checkpoint.Cli;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>One real host in this process, shared by the tests of <c>export</c> and <c>import</c>. They run one after the other.</summary>
public sealed class ExportHost : IAsyncLifetime
{
    public const string Name = "Export host";

    private CheckpointHost _host = null!;

    public string Socket => _host.SocketPath;

    public async Task InitializeAsync() => _host = await TestTimes.StartHostAsync();

    public async Task DisposeAsync() => await _host.DisposeAsync();

    public Task<CliRun> RunAsync(params string[] arguments) => CliRun.OfAsync([.. arguments, "--timeout", "30s", "--socket", Socket]);

    public async Task<CliRun> OkAsync(params string[] arguments)
    {
        var run = await RunAsync(arguments);
        Assert.True(run.ExitCode == ExitCode.Ok, $"{string.Join(' ', arguments)}: {run.ExitCode} {run.Error}");
        return run;
    }

    /// <summary>Runs a bash script in which <c>checkpoint</c> is the command line, talking to this host, and <c>"$@"</c> is its program.</summary>
    public async Task<(int ExitCode, string Out, string Error)> ShellAsync(string directory, string script)
    {
        await using var shell = CliProcess.StartIn(
            $$"""set -eo pipefail; cd '{{directory}}'; export CHECKPOINT_SOCKET='{{Socket}}'; program=("$@"); checkpoint() { "${program[@]}" "$@" --timeout 30s; }; {{script}}""");
        return await shell.EndAsync();
    }

    /// <summary>Leaves the host as a restart does.</summary>
    public async Task EmptyAsync()
    {
        await using var client = await ConnectAsCProgramAsync();
        foreach (var checkpoint in (await client.ListAsync()).Where(checkpoint => !checkpoint.IsUnlinked))
        {
            // A checkpoint with the retention 0 ends by itself when the host notices that the last test's client has gone.
            var failure = await Record.ExceptionAsync(async () => await client.UnlinkAsync(checkpoint.Name));
            Assert.True(failure is null or CheckpointException { Status: AisStatus.NotExist }, $"{failure}");
        }
    }

    /// <summary>With the rules of a B.1 program on <c>libSaCkpt.so.1</c>: names may be long, and an open compares the retention.</summary>
    public async Task<CheckpointClient> ConnectAsCProgramAsync()
    {
        var hello = new SessionProtocol.Hello(SessionProtocol.Version, "C program", AisVersion.B11, Profile.OpenSaf);
        return CheckpointClient.Of(await GatewayGreeting.ConnectAsync(Socket, hello, 1 << 20, CancellationToken.None), TimeProvider.System);
    }
}

[CollectionDefinition(ExportHost.Name)]
public sealed class ExportHostUsers : ICollectionFixture<ExportHost>;
