using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Checkpoint.Trials.Redis;

/// <summary>Times the way from a push to its waiter beside a SET, and measures what idle waiters cost. Both are done by turns.</summary>
public sealed class WaiterBench(TrialOptions options) : RedisTrial(options)
{
    private const int WarmRounds = 3;
    private const int CallsPerRound = 3000;
    private const int IdleWaiters = 5000;
    private const int IdleSeconds = 5;

    private int Rounds => Options.Number("rounds");

    protected override async Task RunScenarioAsync()
    {
        await StartInTurnAsync(CreateRedisHosts(Site));
        Report.Say("| push at | waiter at | µs to the waiter | µs of a SET at the pushing host | ratio |");
        Report.Say("|---|---|--:|--:|--:|");
        foreach (var (from, to) in new[] { (0, 1), (1, 0), (1, 2) })
            CompareLatencies(from, to);

        List<double[]> without = [];
        List<double[]> with = [];
        for (var round = 0; round <= Rounds; round++)
        {
            // A host tracks a database for a while after its last waiter, and that cost must not count on both sides.
            await PauseAsync(12);
            without.Add(await MeasureOthersAsync(waiters: 0));
            with.Add(await MeasureOthersAsync(IdleWaiters));
        }

        Report.Say($"| | without waiters | with {IdleWaiters} | ratio |");
        foreach (var (index, name) in ((string[])["% of a core, idle hosts", "SET, 1 client", "SET, 50 clients", "GET, 50 clients", "SET, pipelines"]).Index())
        {
            var before = without.Skip(1).Select(figures => figures[index]).Median();
            var after = with.Skip(1).Select(figures => figures[index]).Median();
            Report.Say($"| {name} | {before:0.#} | {after:0.#} | {after / before:0.00} |");
        }
    }

    private static string NameOf(int host) => host == 0 ? "the primary" : $"replica {host}";

    private static void Send(Socket socket, string command) => socket.Send(Encoding.ASCII.GetBytes($"{command}\r\n"));

    /// <summary>The replies are short, and only one is under way at a time.</summary>
    private static void Expect(Socket socket, char kind)
    {
        Span<byte> reply = stackalloc byte[256];
        var length = socket.Receive(reply);
        RedisHistory.Check(length > 0 && reply[0] == kind, $"unexpected: {Encoding.ASCII.GetString(reply[..length])}");
    }

    private static double MicrosecondsOf(Socket sender, string command, Socket receiver, char kind)
    {
        var began = Stopwatch.GetTimestamp();
        Send(sender, command);
        Expect(receiver, kind);
        return Stopwatch.GetElapsedTime(began).TotalMicroseconds;
    }

    /// <summary>Its calls block, so that no thread pool is part of the measured time.</summary>
    private Socket Connect(int host)
    {
        var socket = Own(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true });
        socket.ReceiveTimeout = (int)Patience.TotalMilliseconds;
        socket.Connect(IPAddress.Loopback, Ports[host]);
        Send(socket, $"AUTH {Password}");
        Expect(socket, '+');
        return socket;
    }

    private void CompareLatencies(int from, int to)
    {
        var producer = Connect(from);
        var worker = Connect(to);
        List<(double Set, double Job)> times = [];
        while (times.Count < (WarmRounds + Rounds) * CallsPerRound)
        {
            // The worker begins to wait during the first SET, which is not timed.
            Send(worker, "BLPOP jobs 0");
            MicrosecondsOf(producer, "SET key value", producer, '+');
            var set = MicrosecondsOf(producer, "SET key value", producer, '+');
            times.Add((set, MicrosecondsOf(producer, "RPUSH jobs job", worker, '*')));
            Expect(producer, ':');
        }

        var warm = times[(WarmRounds * CallsPerRound)..];
        var ofSet = warm.Select(time => time.Set).Median();
        var ofJob = warm.Select(time => time.Job).Median();
        Report.Say($"| {NameOf(from)} | {NameOf(to)} | {ofJob:0} | {ofSet:0} | {ofJob / ofSet:0.00} |");
    }

    private async Task<double[]> MeasureOthersAsync(int waiters)
    {
        double[] figures = [];
        await ScopeAsync(async () =>
        {
            for (var number = 0; number < waiters; number++)
                Send(Connect(number % Hosts.Count), $"BLPOP idle:{number} 0");
            await PauseAsync(2); // The logins leave garbage to collect.
            var before = TrialHost.CpuOf(Hosts);
            await PauseAsync(IdleSeconds);
            var idle = 100 * (TrialHost.CpuOf(Hosts) - before).TotalSeconds / IdleSeconds;
            figures =
            [
                idle,
                await RateAsync("SET", connections: 1, depth: 1, requests: 15_000),
                await RateAsync("SET", connections: 50, depth: 1, requests: 100_000),
                await RateAsync("GET", connections: 50, depth: 1, requests: 100_000),
                await RateAsync("SET", connections: 50, depth: 16, requests: 300_000),
            ];
        });
        return figures;
    }

    private Task<double> RateAsync(string command, int connections, int depth, int requests) =>
        BenchmarkAsync(["-p", $"{Ports[0]}", "-a", Password], command, connections, depth, requests);
}
