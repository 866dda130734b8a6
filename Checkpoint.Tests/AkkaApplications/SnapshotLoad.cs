using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Persistence;
using Akka.Remote.Hosting;
using Checkpoint.Client;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>In a child application: a singleton with our lease, and five actors that save snapshots of 20 MB without a pause.</summary>
internal static class SnapshotLoad
{
    public static async Task<AkkaNode> StartAsync(ICheckpointClient client)
    {
        var holds = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var node = await AkkaNode.StartAsync(client, configure: akka => akka
            .WithRemoting("127.0.0.1", 8101)
            .WithClustering(new() { SeedNodes = ["akka.tcp://shop@127.0.0.1:8101"] })
            .WithSingleton<Singleton>("one", Props.Create(() => new Singleton(holds)), new() { LeaseImplementation = new CheckpointLeaseOption() }));
        await holds.Task;
        for (var count = 0; count < 5; count++)
            node.System.ActorOf(Props.Create(() => new Saver())).Tell(new byte[20_000_000]);
        return node;
    }

    /// <summary>Starts a new persistent actor, which answers only after its recovery.</summary>
    public static Task<string> RecoverAsync(ActorSystem system) =>
        system.ActorOf(Props.Create(() => new Saver())).Ask<string>("recovered", TimeSpan.FromSeconds(30));

    private sealed class Singleton(TaskCompletionSource holds) : ReceiveActor
    {
        protected override void PreStart() => holds.TrySetResult();

        protected override void PostStop() => Console.WriteLine("wrong: the singleton has stopped");
    }

    private sealed class Saver : ReceivePersistentActor
    {
        public Saver()
        {
            byte[] state = [];
            Command<string>(text => Sender.Tell(text));
            Command<byte[]>(bytes => SaveSnapshot(state = bytes));
            Command<SaveSnapshotFailure>(failure => Console.WriteLine($"wrong: a save has failed: {failure.Cause.Message}"));
            Command<SaveSnapshotSuccess>(_ =>
            {
                Console.WriteLine($"saved {PersistenceId}");
                SaveSnapshot(state);
            });
        }

        public override string PersistenceId { get; } = Guid.NewGuid().ToString();
    }
}
