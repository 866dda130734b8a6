using System.Diagnostics;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using StackExchange.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>
/// Unchanged libraries. Each program in Libraries/ works, prints "ready", waits for a line, and checks that it can go on.
/// </summary>
[Trait("Category", "Long")]
[Trait("Area", "RedisLibraries")]
public sealed class RedisLibrarySpecs : IAsyncLifetime
{
    /// <summary>Debian's, which has Debian's packages.</summary>
    internal const string Python = "/usr/bin/python3";

    internal static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private readonly RedisCluster _cluster = new(3);
    private readonly List<Process> _programs = [];

    internal static string DotNetLibraries => Repository.PathOf(
        $"tools/Checkpoint.RedisLibraries/{Path.GetRelativePath(Repository.PathOf("Checkpoint.Tests"), AppContext.BaseDirectory)}/Checkpoint.RedisLibraries.dll");

    private string Folder => Path.Combine(_cluster.Hosts.Directory, "libraries");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _programs.ForEach(process => process.Kill());
        await _cluster.DisposeAsync();
    }

    [NeedsFact("redis-cli", "npm", "php", "/usr/lib/python3/dist-packages/django_redis", "/usr/share/php/Illuminate/Redis", "/usr/share/kamailio/db_redis",
        DisplayName = "The libraries that REDIS.md lists go on after a host is killed")]
    public async Task Libraries()
    {
        await InstallAsync(Folder);
        var first = await _cluster.StartAsync(0);
        await Task.WhenAll(_cluster.StartAsync(1), _cluster.StartAsync(2));
        using var subscriber = await _cluster.ConnectAsync(2);
        using var late = new CancellationTokenSource(Patience);
        while (await subscriber.SayAsync("SENTINEL get-master-addr-by-name checkpoint") != $"*[$127.0.0.1, ${_cluster.Ports[0]}]")
            late.Token.ThrowIfCancellationRequested();
        await subscriber.SayAsync("SUBSCRIBE +switch-master");
        Process[] moving =
        [
            await StartAsync(Python, "lock.py"), await StartAsync("node", "sessions.mjs"), await StartAsync("node", "lock.mjs"),
            await StartAsync("node", "sockets.mjs"), await StartAsync(Python, "registrar.py"), await StartAsync("dotnet", DotNetLibraries),
        ];
        Process[] staying =
        [
            await StartAsync(Python, "web.py"), await StartAsync("php", "sessions.php"), await StartAsync("php", "symfony.php"),
            await StartAsync("php", "laravel.php"), await StartAsync("bash", "cli.sh"),
        ];
        var hosts = string.Join(',', _cluster.Ports.Select(port => $"127.0.0.1:{port}"));
        using var cache =
            new RedisCache(new RedisCacheOptions { Configuration = $"{hosts},password={RedisCluster.Password},abortConnect=false" });
        await RetryAsync(() => cache.SetStringAsync(
            "cached", "before", new DistributedCacheEntryOptions().SetSlidingExpiration(TimeSpan.FromHours(1))));

        first.Kill();

        Assert.StartsWith($"checkpoint 127.0.0.1 {_cluster.Ports[0]} 127.0.0.1 ", (await subscriber.ReadAsync()).Items![2].Text);
        await Task.WhenAll(moving.Select(FinishAsync));
        await RetryAsync(async () => Assert.Equal("before", await cache.GetStringAsync("cached")));
        await RetryAsync(() => cache.RemoveAsync("cached"));
        await RetryAsync(async () => Assert.Null(await cache.GetAsync("cached")));
        await _cluster.StartAsync(0); // These know one address.
        await Task.WhenAll(staying.Select(FinishAsync));
    }

    [NeedsFact("rtpengine", DisplayName = "samples/rtpengine: a call's packets flow again after its rtpengine and its host are killed")]
    public async Task Telephone_call() => Assert.EndsWith("the call goes on\n", await RunSampleAsync("samples/rtpengine/call.py"));

    [NeedsFact("/usr/lib/python3/dist-packages/redis", DisplayName = "samples/jobs: all 10,000 jobs are done although the primary is killed")]
    [Trait("Smoke", "yes")]
    public async Task Job_queue() => Assert.EndsWith("all 10,000 jobs are done\n", await RunSampleAsync("samples/jobs/jobs.py"));

    private async Task<string> RunSampleAsync(string script)
    {
        var program = HostUnderTest.Program(Path.Combine(_cluster.Hosts.Directory, "checkpointd"));
        string[] serve = [Path.Combine(AppContext.BaseDirectory, "checkpoint"), "serve", "--host-program", program];

        var run = await NativeRun.OfAsync(Python, [Repository.PathOf(script), .. serve], "", Patience, ("HOME", _cluster.Hosts.Directory));

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        return run.Out;
    }

    /// <summary>StackExchange.Redis fails the calls that it has given to a dead host.</summary>
    private static async Task RetryAsync(Func<Task> call, int attempts = 10)
    {
        try
        {
            await call();
        }
        catch (Exception lost) when (attempts > 1 && lost is RedisConnectionException or RedisTimeoutException)
        {
            await RetryAsync(call, attempts - 1);
        }
    }

    private static async Task FinishAsync(Process program)
    {
        await program.StandardInput.WriteLineAsync();
        await ExpectAsync(program, "done");
    }

    private static async Task ExpectAsync(Process program, string expected)
    {
        using var late = new CancellationTokenSource(Patience);
        await using var end = late.Token.Register(program.Kill);
        if (await program.StandardOutput.ReadLineAsync() is var line && line != expected)
            Assert.Fail($"{program.StartInfo.ArgumentList[0]} is not {expected}: {line}{await program.StandardError.ReadToEndAsync()}");
    }

    /// <summary>Puts the programs and their libraries into a new folder.</summary>
    internal static async Task InstallAsync(string folder)
    {
        var run = await NativeRun.OfAsync(Repository.PathOf("Checkpoint.Tests/Redis/install-libraries.sh"), [], "", Patience);
        Assert.True(run.ExitCode == 0, run.Error);
        Directory.CreateDirectory(folder);
        foreach (var file in Directory.GetFiles(Repository.PathOf("Checkpoint.Tests/Redis/Libraries")))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));

        // Node.js looks for a program's modules beside the program.
        Directory.CreateSymbolicLink(Path.Combine(folder, "node_modules"), Repository.PathOf(".build/redis-libraries/node_modules"));
    }

    private async Task<Process> StartAsync(string interpreter, string file)
    {
        var ports = _cluster.Ports.Select(port => $"{port}");
        var program = Process.Start(new ProcessStartInfo(interpreter, [file, RedisCluster.Password, .. ports])
        {
            WorkingDirectory = Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            KillOnParentExit = true,
        })!;
        _programs.Add(program);
        await ExpectAsync(program, "ready");
        return program;
    }
}
