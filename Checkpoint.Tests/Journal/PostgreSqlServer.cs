using System.Diagnostics;
using Checkpoint.Tests.Processes;
using Npgsql;

namespace Checkpoint.Tests.Journal;

/// <summary>
/// A PostgreSQL of this test run only: made in a temporary directory, reached by a Unix socket in it, never by a network. Debian's
/// package has the programs (test.sh installs it). PostgreSQL refuses to run as root, so root runs it as the user that the package made.
/// </summary>
public sealed class PostgreSqlServer : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpg-").FullName;
    private Process? _server;

    public string ConnectionString => $"Host={_directory};Username=ckpt;Database=postgres;Timeout=30;Command Timeout=30";

    /// <summary>The directory of its socket, as a connection string names it.</summary>
    public string Host => _directory;

    public async Task InitializeAsync()
    {
        await OwnDirectoryAsync();
        await RunAsync([.. AsUser(), Program("initdb"), "-D", Data, "-U", "ckpt", "-A", "trust", "-E", "UTF8", "--no-sync", "--no-instructions"]);
        await StartAsync();
    }

    /// <summary>In place of <see cref="InitializeAsync"/>: it becomes a streaming standby of another server.</summary>
    public async Task FollowAsync(PostgreSqlServer primary)
    {
        await OwnDirectoryAsync();
        await RunAsync([.. AsUser(), Program("pg_basebackup"), "-D", Data, "-h", primary.Host, "-U", "ckpt", "-R", "-c", "fast", "--no-sync"]);
        await StartAsync();
    }

    public async Task StartAsync()
    {
        string[] options = ["-D", Data, "-k", _directory, "-c", "listen_addresses=", "-c", "fsync=off"];
        _server = Process.Start(StartInfo([.. AsUser(), Program("postgres"), .. options]))!;
        var lines = new ProcessLines(_server);
        _server.BeginOutputReadLine();
        _server.BeginErrorReadLine();
        await lines.FirstAsync(line => line.Contains("is ready to accept", StringComparison.Ordinal)).WaitAsync(TimeSpan.FromSeconds(60));
    }

    /// <param name="mode">As pg_ctl has them; <c>immediate</c> is a crash.</param>
    public async Task StopAsync(string mode = "fast")
    {
        await RunAsync([.. AsUser(), Program("pg_ctl"), "-D", Data, "-m", mode, "-w", "stop"]);
        await _server!.WaitForExitAsync();
    }

    public Task PromoteAsync() => RunAsync([.. AsUser(), Program("pg_ctl"), "-D", Data, "-w", "promote"]);

    /// <returns>The first value of the first row; null when there is none.</returns>
    public async Task<object?> SqlAsync(string statement)
    {
        await using var connection = new NpgsqlConnection($"{ConnectionString};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(statement, connection);
        return await command.ExecuteScalarAsync();
    }

    public async Task DisposeAsync()
    {
        NpgsqlConnection.ClearAllPools();
        if (_server is { HasExited: false })
            await StopAsync();

        Directory.Delete(_directory, recursive: true);
    }

    private Task OwnDirectoryAsync() => Environment.IsPrivilegedProcess ? RunAsync("chown", "postgres", _directory) : Task.CompletedTask;

    private string Data => Path.Combine(_directory, "data");

    /// <summary>A change of user would clear the signal that ends the server with the tests.</summary>
    private static string[] AsUser() =>
        Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "--pdeathsig=keep"] : [];

    private static string Program(string name) =>
        Directory.Exists("/usr/lib/postgresql")
            && Directory.GetDirectories("/usr/lib/postgresql").Select(version => Path.Combine(version, "bin", name)).Where(File.Exists).Max() is { } path
                ? path
                : throw new FileNotFoundException($"PostgreSQL's {name} is missing: apt-get install postgresql, or run ./test.sh --long, which does");

    private static ProcessStartInfo StartInfo(params string[] command) => new(command[0], command[1..])
    {
        RedirectStandardOutput = true,
        RedirectStandardError = true,
        KillOnParentExit = true,
        WorkingDirectory = "/",
    };

    private static async Task RunAsync(params string[] command)
    {
        var run = await Process.RunAndCaptureTextAsync(StartInfo(command));
        if (run.ExitStatus.ExitCode != 0)
            throw new InvalidOperationException(
                $"{string.Join(' ', command)} ended with {run.ExitStatus.ExitCode}: {run.StandardError}{run.StandardOutput}");
    }
}
