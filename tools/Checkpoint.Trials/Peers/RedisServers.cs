using StackExchange.Redis;

namespace Checkpoint.Trials.Peers;

/// <summary>A primary and two replicas on loopback, whose files are in a folder that goes with them.</summary>
public sealed class RedisServers : IAsyncDisposable
{
    public const int Replicas = 2;

    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(30);

    /// <summary>Loading millions of keys, from the primary or a snapshot, takes much longer than a start.</summary>
    private static readonly TimeSpan LoadTimeout = TimeSpan.FromMinutes(5);

    private readonly string _directory;
    private readonly List<Process> _processes = [];

    private RedisServers(string directory, int port) => (_directory, Port) = (directory, port);

    /// <summary>Of the primary.</summary>
    public int Port { get; }

    /// <summary>The primary's Unix socket.</summary>
    public string Socket => Path.Combine(_directory, "primary", "redis.sock");

    /// <value>Of the primary.</value>
    public long ResidentBytes
    {
        get
        {
            _processes[0].Refresh();
            return _processes[0].WorkingSet64;
        }
    }

    /// <summary>Of all three servers so far.</summary>
    public TimeSpan Cpu => TimeSpan.FromTicks(_processes.Sum(process => process.TotalProcessorTime.Ticks));

    /// <param name="program">redis-server, or a program that takes its options.</param>
    /// <param name="directory">Short, since it is the head of a socket's path; made and deleted.</param>
    /// <exception cref="TrialException">They do not replicate in time.</exception>
    /// <param name="syncs">When each server syncs its append-only file: always or everysec. Null: it has none.</param>
    public static async Task<RedisServers> StartAsync(string program, string directory, CancellationToken cancel, string? syncs = null, TrialCertificates? tls = null)
    {
        var ports = LoopbackPorts.Free(2 + Replicas);
        var servers = new RedisServers(directory, ports[0]);
        string[] disk = syncs is null ? [] : ["--appendonly", "yes", "--appendfsync", syncs];
        string[] secure = tls is null
            ? []
            : ["--tls-replication", "yes", "--tls-cert-file", tls.FileOf("node"), "--tls-key-file", tls.FileOf("node"), "--tls-ca-cert-file", tls.FileOf("authority")];
        var source = Text(ports[tls is null ? 0 : ^1]);
        string[] listens = tls is null ? [] : ["--tls-port", source];
        try
        {
            servers.Start(program, "primary", ports[0], ["--unixsocket", "redis.sock", "--repl-diskless-sync-delay", "0", .. disk, .. secure, .. listens]);
            for (var i = 1; i <= Replicas; i++)
                servers.Start(program, string.Create(CultureInfo.InvariantCulture, $"replica{i}"), ports[i], ["--replicaof", "127.0.0.1", source, .. disk, .. secure]);
            await servers.ReplicatingAsync(StartPatience, cancel);
            return servers;
        }
        catch
        {
            await servers.DisposeAsync();
            throw;
        }
    }

    /// <summary>Asks the program, because Valkey also installs itself as redis-server.</summary>
    public static async Task<string> NameOfAsync(string program, CancellationToken cancel) =>
        (await ProgramRun.TextOfAsync("", [program, "--version"], cancel)).Split(' ')[0];

    /// <summary>Sets keys by their numbers, and waits until the replicas have them.</summary>
    public async Task FillAsync(int keys, Func<int, string> keyOf, Func<int, byte[]> valueOf, CancellationToken cancel)
    {
        await using var connection = await ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions { EndPoints = { { "127.0.0.1", Port } } });
        foreach (var numbers in Enumerable.Range(0, keys).Chunk(1_000))
            await connection.GetDatabase().StringSetAsync([.. numbers.Select(number => KeyValuePair.Create((RedisKey)keyOf(number), (RedisValue)valueOf(number)))]).WaitAsync(cancel);
        await ReplicatingAsync(LoadTimeout, cancel);
    }

    /// <summary>Kills a replica and starts it empty. Ends when it has everything again.</summary>
    public async Task RestartReplicaAsync(CancellationToken cancel)
    {
        using var old = _processes[^1];
        old.Kill();
        await old.WaitForExitAsync(cancel);
        File.Delete(Path.Combine(_directory, $"replica{Replicas}", "dump.rdb"));
        _processes[^1] = Process.Start(old.StartInfo)!;
        await ReplicatingAsync(LoadTimeout, cancel);
    }

    /// <summary>Starts the primary anew from a snapshot, without its replicas.</summary>
    /// <returns>The seconds that it needed to load the snapshot, as it logs them.</returns>
    public async Task<double> ReloadAsync(CancellationToken cancel)
    {
        await using (var connection = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{Text(Port)},allowAdmin=true,asyncTimeout=120000"))
            await connection.GetDatabase().ExecuteAsync("SAVE");
        _processes.ForEach(process => process.Kill());
        using var old = _processes[0];
        await old.WaitForExitAsync(cancel);
        _processes[0] = Process.Start(old.StartInfo)!;
        const string Loaded = "DB loaded from disk: ";
        for (var since = Stopwatch.StartNew(); since.Elapsed < LoadTimeout; await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancel))
            if ((await File.ReadAllTextAsync(Path.Combine(_directory, "primary", "redis.log"), cancel)).Split(Loaded) is [_, var rest])
                return double.Parse(rest.Split(' ')[0], CultureInfo.InvariantCulture);
        throw new TrialException("Redis has not loaded its snapshot");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        if (Directory.Exists(_directory))
            Directory.Delete(_directory, recursive: true);
    }

    private void Start(string program, string name, int port, string[] more)
    {
        var directory = Directory.CreateDirectory(Path.Combine(_directory, name)).FullName;
        string[] arguments = ["--bind", "127.0.0.1", "--port", Text(port), "--dir", directory, "--logfile", "redis.log", "--save", "", "--appendonly", "no", .. more];
        _processes.Add(Process.Start(new ProcessStartInfo(program, arguments) { KillOnParentExit = true })!);
    }

    /// <summary>WAIT counts the replicas that have everything.</summary>
    private async Task ReplicatingAsync(TimeSpan timeout, CancellationToken cancel)
    {
        var options = new ConfigurationOptions { EndPoints = { { "127.0.0.1", Port } }, AbortOnConnectFail = false };
        await using var connection = await ConnectionMultiplexer.ConnectAsync(options);
        for (var since = Stopwatch.StartNew(); ; cancel.ThrowIfCancellationRequested())
        {
            try
            {
                await connection.GetDatabase().StringIncrementAsync("replicating"); // A replica that still loads has not confirmed this.
                if ((int)await connection.GetDatabase().ExecuteAsync("WAIT", Replicas, 100) == Replicas)
                    return;
            }
            catch (Exception fault) when (fault is RedisException or TimeoutException && since.Elapsed < timeout)
            {
                // It does not listen yet, is loading, or a busy machine lets it wait.
            }

            if (_processes.Find(process => process.HasExited) is { } exited)
                throw new TrialException($"a Redis server has exited with code {exited.ExitCode}");
            if (since.Elapsed > timeout)
                throw new TrialException($"the Redis replicas have not caught up within {timeout.TotalSeconds:0} s");
        }
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
