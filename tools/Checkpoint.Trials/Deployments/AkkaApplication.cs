using System.Collections.Concurrent;

namespace Checkpoint.Trials.Deployments;

/// <summary>
/// Three Akka nodes of <c>tools/Checkpoint.Deployment</c>, with a counter in each shard and clients that change the counters all the time.
/// A change that is lost after its acknowledgement is a fault in the report.
/// </summary>
internal sealed class AkkaApplication : IAsyncDisposable
{
    public const int Size = 3;

    /// <summary>Akka's resolver decides after 20 s, and the shards move after another 20 s.</summary>
    public static readonly TimeSpan FailoverPatience = TimeSpan.FromMinutes(3);

    /// <summary>Each has its own share of the actors, so that the changes of one actor are made one after another.</summary>
    private const int Workers = 10;

    private const int ReadsAtOnce = 200;

    private readonly List<RepeatedWork> _clients = [];
    private readonly CounterClient _actors;
    private readonly TrialOptions _options;
    private readonly TrialReport _report;

    /// <param name="connection">The connection string of the nodes.</param>
    /// <param name="events">Gets the words of each event that a node prints.</param>
    public AkkaApplication(TrialOptions options, TrialReport report, string connection, bool hasLeases, ConcurrentQueue<string[]> events)
    {
        _options = options;
        _report = report;
        var ports = LoopbackPorts.Free(Size);
        string[] shared = ["--Role=node", $"--Leases={hasLeases}", $"--Seeds={string.Join(',', ports)}"];
        Nodes =
        [
            .. ports.Select((port, index) =>
                DeployedProcess.Of(options, $"akka{index + 1}", connection, [.. shared, $"--AkkaPort={port}"], events.Enqueue)),
        ];
        _actors = new CounterClient(Nodes, report, "actor");
    }

    public required int Shards { get; init; }

    /// <summary>The time between two changes of one client.</summary>
    public required TimeSpan Pause { get; init; }

    public IReadOnlyList<DeployedProcess> Nodes { get; }

    private CancellationToken Cancel => _options.Cancel;

    public async Task StartAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StartAsync(FailoverPatience)));
        await UntilMembersAsync(Size);
        await CheckActorsAsync();
        await ForEachActorAsync(AddAsync);

        _clients.Add(new RepeatedWork(cancel => AddAsync("singleton", cancel), Pause));
        foreach (var worker in Enumerable.Range(0, Workers))
        {
            var entities = Enumerable.Range(0, Shards).Where(entity => entity % Workers == worker).ToArray();
            var random = new Random(_options.Number("seed") + worker);
            _clients.Add(new RepeatedWork(cancel => AddAsync($"{entities[random.Next(entities.Length)]}", cancel), Pause));
        }
    }

    /// <returns>The shards that the node had, and the seconds from the signal until every actor has answered again.</returns>
    public async Task<(int? Shards, double Seconds)> ReplaceAsync(DeployedProcess node)
    {
        var shards = await CountShardsAsync(node);
        var since = Stopwatch.StartNew();
        node.Send(Signal.Term);
        await node.HandedOffAsync(FailoverPatience);
        await CheckActorsAsync();
        var seconds = since.Elapsed.TotalSeconds;

        // Akka marks a member as unreachable and down if a new process joins from its address before the member is removed.
        await UntilMembersAsync(Size - 1);
        await node.RestartAsync(_report, FailoverPatience);
        await UntilMembersAsync(Size);
        return (shards, seconds);
    }

    public Task<int?> CountShardsAsync(DeployedProcess node) => _actors.PostAsync(node, "shards", Cancel);

    public Task UntilMembersAsync(int count) =>
        Wait.ForAsync($"an Akka cluster of {count}", () => HasMembersAsync(count), FailoverPatience, Cancel);

    /// <summary>This leaves out the singleton, which moves only when its node has left, and so is no part of a handoff.</summary>
    public Task CheckActorsAsync() => ForEachActorAsync(CheckAsync).WaitAsync(FailoverPatience, Cancel);

    public Task CheckSingletonAsync() => CheckAsync("singleton", Cancel).WaitAsync(FailoverPatience, Cancel);

    public async ValueTask DisposeAsync()
    {
        try
        {
            await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
        }
        finally
        {
            _actors.Dispose();
            foreach (var node in Nodes)
                node.Dispose();
        }
    }

    private Task AddAsync(string counter, CancellationToken cancel) => _actors.AddAsync(counter, $"{counter}/add", cancel);

    private Task CheckAsync(string counter, CancellationToken cancel) => _actors.CheckAsync(counter, $"{counter}/read", cancel);

    private Task ForEachActorAsync(Func<string, CancellationToken, Task> call)
    {
        var limits = new ParallelOptions { MaxDegreeOfParallelism = ReadsAtOnce, CancellationToken = Cancel };
        return Parallel.ForAsync(0, Shards, limits, async (entity, cancel) => await call($"{entity}", cancel));
    }

    private async Task<bool> HasMembersAsync(int count)
    {
        var serving = Nodes.Where(node => node.TakesRequests);
        var seen = await Task.WhenAll(serving.Select(node => _actors.PostAsync(node, "members", Cancel)));
        return seen.All(members => members == count);
    }
}
