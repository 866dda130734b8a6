using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Redis;

/// <summary>Kills hosts, pauses them and cuts them off, while each has producers and workers of two queues.</summary>
public sealed class QueueTrial(TrialOptions options) : RedisTrial(options)
{
    /// <summary>Of each queue at each host.</summary>
    private const int Workers = 3;

    /// <summary>Jobs that each client pushes or takes between two faults. So no worker can be stuck or starved.</summary>
    private const int StepsBetween = 10;

    private readonly JobHistory[] _queues = [new(moves: true), new(moves: false)];
    private volatile TrialHost? _victim;

    protected override IReadOnlyList<TrialPlace> Places =>
    [
        .. PartitionNetwork.Places(TrialSite.Hosts, Options.Certificates)
            .Zip(Ports, (place, port) => place with { Settings = [.. place.Settings, $"checkpoint.redis.endpoint={place.Address}:{port}"] }),
    ];

    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateRedisHosts(Options.Certificates.On(Site, PartitionNetwork.OwnAddress)));
        var workers = StartClients(Workers, queue => queue.NewWorker());
        var producers = StartClients(1, queue => queue.PushAsync);
        await ProgressAsync([.. workers, .. producers]);
        for (var fault = 0; fault < Options.Number("faults"); fault++)
        {
            await InjectAsync(fault);
            await ProgressAsync([.. workers, .. producers]);
        }

        producers.ForEach(producer => producer.IsOver = true);
        await Task.WhenAll(producers.Select(producer => producer.Running));
        await EndWorkersAsync(workers);
        var client = Own(await ConnectAsync(0));
        foreach (var queue in _queues)
            Report.Say(await queue.CheckAsync(client));
        Report.Say($"{Options.Number("faults")} faults, no worker stuck; {Report.Total("errors")} errors at hosts that were left alone");
    }

    private List<Client> StartClients(int count, Func<JobHistory, Func<RespClient, Task>> stepOf)
    {
        List<Client> clients =
        [
            .. from host in Enumerable.Range(0, Hosts.Count)
               from queue in _queues
               from _ in Enumerable.Range(0, count)
               select new Client(host, stepOf(queue)),
        ];
        clients.ForEach(client => client.Running = RepeatAsync(client));
        return clients;
    }

    /// <summary>Every second fault strikes the primary.</summary>
    private async Task InjectAsync(int fault)
    {
        var victim = fault % 2 == 0 ? (await PrimaryOfAsync(new("redis")))! : Random.Pick(Hosts);
        _victim = victim;
        if (fault % 3 == 0)
        {
            await CutAsync(victim, Random.Seconds(0.5, 7));
            return;
        }

        var isKill = fault % 3 == 1;
        await InterruptAsync(victim, isKill, isKill ? Random.Seconds(0.2, 0.5) : Random.Seconds(0.2, 4.5));
        victim.Continue();
    }

    private async Task CutAsync(TrialHost victim, TimeSpan time)
    {
        Report.Say($"cut {victim.Name} off for {time.TotalSeconds:0.0} s");
        var machine = 1 + Hosts.ToList().IndexOf(victim);
        var cut = Partition.Between([machine], Enumerable.Range(1, Hosts.Count).Except([machine]));
        await PartitionNetwork.CutAsync(cut, Cancel);
        await PauseAsync(time);
        await PartitionNetwork.HealAsync(cut, Cancel);
    }

    /// <summary>Restarts hosts that have ended, until all clients have made some steps.</summary>
    private Task ProgressAsync(List<Client> clients)
    {
        var goals = clients.ConvertAll(client => client.Steps + StepsBetween);
        return Wait.ForAsync($"{StepsBetween} jobs for each client", async () =>
        {
            await StartAsync(EndedHosts);
            await Task.WhenAll(clients.Select(client => client.Running).Where(running => running.IsCompleted));
            return clients.Zip(goals).All(pair => pair.First.Steps >= pair.Second);
        }, 3 * Patience, Cancel);
    }

    /// <summary>They must empty the queues with no further push to wake them. Then each ends with one last job.</summary>
    private async Task EndWorkersAsync(List<Client> workers)
    {
        using var client = await ConnectAsync(0);
        foreach (var queue in _queues)
            await Wait.ForAsync("an empty queue", () => queue.IsEmptyAsync(client), Patience, Cancel);
        for (var host = 0; host < Hosts.Count; host++)
        {
            using var asking = await ConnectAsync(host);
            var blocked = $"blocked_clients:{workers.Count / Hosts.Count}\r";
            await Wait.ForAsync("waiting workers", async () => (await asking.CallAsync("INFO")).Text.Contains(blocked, StringComparison.Ordinal), Patience, Cancel);
        }

        workers.ForEach(worker => worker.IsOver = true);
        for (var job = 0; job < workers.Count; job++)
            await _queues[job % _queues.Length].PushAsync(client);
        await Task.WhenAll(workers.Select(worker => worker.Running));
    }

    private async Task RepeatAsync(Client client)
    {
        while (!client.IsOver)
        {
            try
            {
                using var connection = await ConnectAsync(client.Host);
                while (!client.IsOver)
                {
                    await client.Step(connection);
                    client.Steps++;
                    await PauseAsync(0.01); // This leaves a starting host some of the processors.
                }
            }
            catch (IOException failure)
            {
                OnFailure(Hosts[client.Host], failure);
                await PauseAsync(Wait.Interval);
            }
        }
    }

    private void OnFailure(TrialHost host, IOException failure)
    {
        if (host == _victim)
            return;
        RedisHistory.Check(_victim is not null, $"{host.Name} has failed a command before any fault: {failure.Message}");
        Report.Count("errors");
        if (Report.Total("errors") <= 10)
            Report.Say($"  at {host.Name}: {failure.Message}");
    }

    private sealed record Client(int Host, Func<RespClient, Task> Step)
    {
        /// <summary>It ends early only if a check has failed.</summary>
        public Task Running { get; set; } = Task.CompletedTask;

        public int Steps { get; set; }

        public bool IsOver { get; set; }
    }
}
