using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Host.Logging;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Host.Logging;

public sealed class LineLoggerTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact(DisplayName = "What Akka says sixty times is one line of a host's log, and one with their number")]
    public async Task Repeated()
    {
        var log = await LogOfAsync(Enumerable.Repeat("no answer from 127.0.0.1:7552", 60));

        var lines = log.Where(line => line.Contains("no answer", StringComparison.Ordinal)).ToList();
        Assert.Equal(2, lines.Count);
        Assert.Contains("(59 more like this in ", lines[1], StringComparison.Ordinal);
    }

    [Theory(DisplayName = "Akka does not repeat why connecting failed; a cause that only Akka knows stays")]
    [InlineData("b:4711: PartialChain", 1)]
    [InlineData("The remote system has quarantined this system", 3)]
    public async Task Connecting_failed(string cause, int count)
    {
        const string Own = "akka.ssl.tcp://checkpoint@a:4711", Peer = "akka.ssl.tcp://checkpoint@b:4711";

        var log = await LogOfAsync(
        [
            "connecting to b:4711 failed: PartialChain",
            $"AssociationError [{Own}] -> {Peer}: Error [{cause}] []",
            $"Tried to associate with unreachable remote address [{Peer}]. Address is now gated for 500 ms. Reason: [{cause}] ",
            $"Removing receive buffers for [{Own}]->[{Peer}]",
        ]);

        Assert.Equal(count, log.Count(line => line.Contains("b:4711", StringComparison.Ordinal)));
        Assert.Contains(log, line => line.EndsWith("failed: PartialChain", StringComparison.Ordinal));
    }

    [Theory(DisplayName = "When Sharding's coordinator gets no answer from a host that is going, it logs a warning, and hosts still join")]
    [InlineData(false, "unable to update a distributed state")]
    [InlineData(true, "unable to get an initial state")]
    [Trait("Category", "Long")]
    public async Task Coordinator_timeout(bool restartsCoordinator, string text)
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (stays, goes) = (cluster.Hosts[0], cluster.Hosts[1]);
        var errors = stays.Kit.Subscribe<Error>();

        // A host that leaves may stop its replicator before it has answered. The majority of two hosts needs that answer.
        (await ActorAsync(goes, "checkpointReplicator")).Suspend();
        var (host, path) = restartsCoordinator ? (stays, "Coordinator/singleton/coordinator") : (goes, "");
        (await ActorAsync(host, HostShard.TypeName + path)).Stop();
        var timeout = await errors.FishForMessageAsync<Error>(
            error => error.ToString().Contains(text, StringComparison.Ordinal), TestCluster.Patience);
        await goes.StopAsync();

        await cluster.ServingAsync(stays, await cluster.AddAsync());
        var log = await LogOfAsync([timeout, new Error(null, timeout.LogSource, timeout.LogClass, "another failure")]);
        Assert.Matches("^\\S+ WARN ", Assert.Single(log, line => line.Contains(text, StringComparison.Ordinal)));
        Assert.EndsWith("another failure", Assert.Single(HostLogs.Faults(log)), StringComparison.Ordinal);

        static async Task<IInternalActorRef> ActorAsync(TestHost host, string path) =>
            (IInternalActorRef)await host.System.ActorSelection($"/system/sharding/{path}").ResolveOne(TestCluster.Patience);
    }

    private Task<List<string>> LogOfAsync(IEnumerable<string> warnings) =>
        LogOfAsync(warnings.Select(warning => new Warning("peer", typeof(Akka.Cluster.Member), warning)));

    private async Task<List<string>> LogOfAsync(IEnumerable<LogEvent> events)
    {
        var path = Path.Combine(_directory.FullName, "log");
        using var output = new LineQueue("out", new LogFile(path, 1_000_000), TimeProvider.System);
        using var log = new LineLog("n1", output, null, 0, TimeProvider.System);
        var loggers = ConfigurationFactory.ParseString("akka.loggers = [\"Checkpoint.Host.Logging.LineLogger, checkpointd\"]\nakka.stdout-loglevel = OFF");
        using var system = ActorSystem.Create("lines", ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(loggers), new LineLogSetup(log)));

        foreach (var logged in events)
            system.EventStream.Publish(logged);
        system.EventStream.Publish(new Warning("peer", typeof(Akka.Cluster.Member), "the last one"));
        await Eventually.TrueAsync("all was heard", () => Task.FromResult(File.Exists(path) && File.ReadAllText(path).Contains("the last one", StringComparison.Ordinal)));
        await system.Terminate();
        Assert.True(output.Flush(TimeSpan.FromSeconds(30)));

        return [.. File.ReadLines(path)];
    }
}
