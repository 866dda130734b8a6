using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Mirrors;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Redis;

/// <summary>
/// One unchanged job queue for each language. A producer enqueues each number that it reads, and prints "enqueued N". A worker prints "done N".
/// </summary>
[Trait("Category", "Long")]
[Trait("Area", "RedisLibraries")]
public sealed class RedisLibraryQueueSpecs : IAsyncLifetime
{
    private const int PrimaryHost = 0;
    private const int ProducerHost = 1;
    private const int WorkerHost = 2;
    private const int JobsPerRound = 50;

    private readonly RedisCluster _cluster = new(3);
    private readonly List<QueueProgram> _programs = [];

    private string Folder => Path.Combine(_cluster.Hosts.Directory, "libraries");

    public Task InitializeAsync() => RedisLibrarySpecs.InstallAsync(Folder);

    public async Task DisposeAsync()
    {
        _programs.ForEach(program => program.End());
        await _cluster.DisposeAsync();
    }

    [NeedsFact("sidekiq", "npm", "php", "/usr/lib/python3/dist-packages/celery", "/usr/share/php/Illuminate/Queue",
        DisplayName = "Sidekiq, Celery, BullMQ, Laravel and Hangfire do each job once while the primary is killed")]
    public async Task Queues()
    {
        _cluster.Hosts.Settings.Add("checkpoint.redis.timeout=60s");
        var primary = await _cluster.StartAsync(PrimaryHost);
        using var creator = await _cluster.ConnectAsync(PrimaryHost);
        Assert.Equal("+OK", await creator.SayAsync("SET created here"));
        await Task.WhenAll(_cluster.StartAsync(ProducerHost), _cluster.StartAsync(WorkerHost));
        JobQueue[] queues =
        [
            new(Start(ProducerHost, "ruby", "sidekiq_jobs.rb"), Start(WorkerHost, "sidekiq", "--require", "./sidekiq_jobs.rb")),
            StartQueue(RedisLibrarySpecs.Python, "celery_jobs.py"),
            StartQueue("node", "bullmq_jobs.mjs"),
            StartQueue("php", "laravel_jobs.php"),
            StartQueue("dotnet", RedisLibrarySpecs.DotNetLibraries, "hangfire"),
        ];
        await Task.WhenAll(queues.Select(queue => queue.RunRoundAsync()));
        Assert.Equal(primary.Name, (string?)JsonNode.Parse(await _cluster.RunAsync("show", "zero", "--json"))!["orderer"]);
        var rounds = queues.Select(queue => queue.RunRoundAsync()).ToList();
        await Task.WhenAny(rounds); // The fastest queue's workers now wait for a job, and the others are busy.

        primary.Kill();

        await Task.WhenAll(rounds);
        await Task.WhenAll(queues.Select(queue => queue.RunRoundAsync()));
        await Task.WhenAll(queues.Select(queue => queue.Producer.FinishAsync()));
        await ExpectNoRefusalsAsync(ProducerHost);
        await ExpectNoRefusalsAsync(WorkerHost);
    }

    [NeedsFact("npm", DisplayName = "A BullMQ queue continues at the second site after the loss of the first")]
    public async Task Second_site()
    {
        await using var sites = new TwoSites();
        await sites.StartAsync();
        var waiting = Enumerable.Range(1000, JobsPerRound).ToList();
        var lost = StartAt(sites.First.Ports[0], "node", "bullmq_jobs.mjs", "produce");
        await lost.SendAsync(waiting);
        await lost.ExpectEachOnceAsync("enqueued", waiting);

        await sites.LoseFirstSiteAsync();
        var worker = StartAt(sites.Second.Ports[0], "node", "bullmq_jobs.mjs", "work");

        await worker.ExpectEachOnceAsync("done", waiting);
        await new JobQueue(StartAt(sites.Second.Ports[0], "node", "bullmq_jobs.mjs", "produce"), worker).RunRoundAsync();
    }

    /// <summary>Libraries swallow many errors, so their jobs alone do not show that every command works.</summary>
    private async Task ExpectNoRefusalsAsync(int host)
    {
        var status = await CliRun.OfAsync(["status", "--json", "--socket", _cluster.Hosts.SocketPath(host), "--timeout", "60s"]);
        Assert.Equal("[]", JsonNode.Parse(status.Out)!["redisUsers"]![0]!["refusals"]!.ToJsonString());
    }

    private JobQueue StartQueue(params string[] command) =>
        new(Start(ProducerHost, [.. command, "produce"]), Start(WorkerHost, [.. command, "work"]));

    private QueueProgram Start(int host, params string[] command) => StartAt(_cluster.Ports[host], command);

    private QueueProgram StartAt(int port, params string[] command)
    {
        var process = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = Folder,
            Environment = { ["REDIS_URL"] = $"redis://:{RedisCluster.Password}@127.0.0.1:{port}/0" },
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            KillOnParentExit = true,
        })!;
        var program = new QueueProgram(string.Join(' ', command), process);
        _programs.Add(program);
        return program;
    }

    private sealed record JobQueue(QueueProgram Producer, QueueProgram Worker)
    {
        private int _nextJob = 1;

        public async Task RunRoundAsync()
        {
            var jobs = Enumerable.Range(_nextJob, JobsPerRound).ToList();
            _nextJob += JobsPerRound;
            await Producer.SendAsync(jobs);
            await Producer.ExpectEachOnceAsync("enqueued", jobs);
            await Worker.ExpectEachOnceAsync("done", jobs);
        }
    }

    private sealed class QueueProgram(string name, Process process)
    {
        private readonly Task<string> _errors = process.StandardError.ReadToEndAsync();
        private readonly List<string> _log = [];

        public Task SendAsync(IEnumerable<int> jobs) => process.StandardInput.WriteLineAsync(string.Join('\n', jobs));

        public async Task ExpectEachOnceAsync(string verb, IEnumerable<int> jobs)
        {
            using var late = new CancellationTokenSource(RedisLibrarySpecs.Patience);
            await using var end = late.Token.Register(End);
            var missing = jobs.ToHashSet();
            while (missing.Count > 0 && await process.StandardOutput.ReadLineAsync() is { } line)
            {
                if (line.Split(' ') is [var word, var job] && word == verb)
                    Assert.True(missing.Remove(int.Parse(job, CultureInfo.InvariantCulture)), $"{name} has {line} twice");
                else
                    _log.Add(line);
            }

            if (missing.Count > 0)
                Assert.Fail($"{name} has not {verb} {string.Join(", ", missing)}:\n{string.Join('\n', _log)}\n{await _errors}");
        }

        public async Task FinishAsync()
        {
            using var late = new CancellationTokenSource(RedisLibrarySpecs.Patience);
            await using var end = late.Token.Register(End);
            process.StandardInput.Close();
            await process.WaitForExitAsync();
            Assert.True(process.ExitCode == 0, $"{name} has ended with {process.ExitCode}: {await _errors}");
        }

        public void End() => process.Kill();
    }
}
