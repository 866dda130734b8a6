using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using Checkpoint.Host.Logging;
using Checkpoint.Tests.Cluster;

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

    private async Task<List<string>> LogOfAsync(IEnumerable<string> warnings)
    {
        var path = Path.Combine(_directory.FullName, "log");
        using var output = new LineQueue("out", new LogFile(path, 1_000_000), TimeProvider.System);
        using var log = new LineLog("n1", output, null, 0, TimeProvider.System);
        var loggers = ConfigurationFactory.ParseString("akka.loggers = [\"Checkpoint.Host.Logging.LineLogger, checkpointd\"]\nakka.stdout-loglevel = OFF");
        using var system = ActorSystem.Create("lines", ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(loggers), new LineLogSetup(log)));

        foreach (var warning in warnings)
            system.EventStream.Publish(new Warning("peer", typeof(Akka.Cluster.Member), warning));
        system.EventStream.Publish(new Warning("peer", typeof(Akka.Cluster.Member), "the last one"));
        await Eventually.TrueAsync("all was heard", () => Task.FromResult(File.Exists(path) && File.ReadAllText(path).Contains("the last one", StringComparison.Ordinal)));
        await system.Terminate();
        Assert.True(output.Flush(TimeSpan.FromSeconds(30)));

        return [.. File.ReadLines(path)];
    }
}
