using Akka.Actor;
using Akka.Coordination;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Trials.Leases;

/// <summary>An Akka application that answers commands on standard input. It uses only the public API of the last release.</summary>
internal static class NodeProgram
{
    /// <summary>This tells an answer from Akka's log.</summary>
    public const string AnswerPrefix = "= ";

    public static async Task RunAsync(string[] arguments)
    {
        var options = new TrialOptions(arguments);
        var (clock, shards, path) = (new ShiftedClock(), new ShardedActors(options), new CheckpointLeaseOption().ConfigPath);
        var client = options.Has("socket")
            ? new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = options.Text("socket") }
            : new CheckpointClientOptions { ContactPoints = options.Text("contacts").Split(','), SecretFile = options.Text("secret") };
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.AddCheckpointClient((_, _) => client with { Clock = clock });
        builder.Services.AddAkka("trial", akka =>
        {
            if (options.Has("lease"))
                akka.WithCheckpointLease().AddHocon($"{path} {{ {options.Text("lease")} }}", HoconAddMode.Prepend);
            if (options.Has("shards"))
                shards.AddTo(akka);
            akka.AddHocon("akka.loglevel = WARNING", HoconAddMode.Prepend);
        });
        using var application = builder.Build();
        await application.StartAsync();
        var system = application.Services.GetRequiredService<ActorSystem>();
        var contenders = new Dictionary<string, Contender>();

        Console.WriteLine(AnswerPrefix + new CheckpointLeaseOption().Class.Assembly.GetName().Version!.ToString(2));
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } line)
            Console.WriteLine(AnswerPrefix + await AnswerAsync(line.Split(' ')));
        await application.StopAsync();

        Lease LeaseOf(string name) => LeaseProvider.Get(system).GetLease(name, path, $"node-{Environment.ProcessId}");

        async Task<string> AnswerAsync(string[] command)
        {
            switch (command)
            {
                case ["want", var name]:
                    contenders[name] = new Contender(LeaseOf(name));
                    return "";
                case ["take", var count]:
                    var names = Enumerable.Range(0, int.Parse(count, CultureInfo.InvariantCulture));
                    var taken = await Task.WhenAll(names.Select(name => LeaseOf($"{name}").Acquire()));
                    return $"{taken.Count(isTaken => isTaken)}";
                case ["release", var name]:
                    return $"{await contenders[name].ReleaseAsync()}";
                case ["holds", var name]:
                    return $"{contenders[name].Holds}";
                case ["periods", var name]:
                    return contenders[name].Periods;
                case ["clock", var seconds]:
                    clock.Offset = TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture));
                    return "";
                case ["block", var seconds]:
                    await BlockPoolAsync(TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture)));
                    return "";
                case ["cpu"]:
                    return $"{(long)Environment.CpuUsage.TotalTime.TotalMilliseconds}";
                default:
                    return $"{shards.Answer(system, command[0])}";
            }
        }
    }

    /// <summary>The pool adds only a few threads per second, and each takes another of these items.</summary>
    private static async Task BlockPoolAsync(TimeSpan time)
    {
        using var never = new ManualResetEventSlim();
        var since = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => Task.Factory.StartNew(Block, TaskCreationOptions.PreferFairness)));

        void Block() => never.Wait((int)Math.Max(0, (time - since.Elapsed).TotalMilliseconds));
    }

    private sealed class ShiftedClock : TimeProvider
    {
        public TimeSpan Offset { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;
    }
}
