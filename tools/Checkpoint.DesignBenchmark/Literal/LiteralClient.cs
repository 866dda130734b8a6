using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using Akka.Cluster.Tools.Client;

namespace Checkpoint.DesignBenchmark.Literal;

/// <summary>One actor receives all replies. With Ask, the receptionist would start a response tunnel for each request.</summary>
internal sealed class LiteralClient
{
    private const int NamesMax = 30;

    private readonly ConcurrentDictionary<long, TaskCompletionSource<Reply>> _calls = new();
    private readonly ActorSystem _system;
    private readonly Address _contact;
    private readonly IActorRef _clusterClient;
    private readonly IActorRef _receiver;
    private long _lastId;

    public LiteralClient(ActorSystem system, Address contact)
    {
        _system = system;
        _contact = contact;
        var settings = ClusterClientSettings.Create(system).WithInitialContacts([new RootActorPath(contact) / "system" / "receptionist"]);
        _clusterClient = system.ActorOf(ClusterClient.Props(settings));
        _receiver = system.ActorOf(Props.Create(() => new Receiver(_calls)));
    }

    public long NextId() => Interlocked.Increment(ref _lastId);

    /// <summary>Sharding places the entities, so this creates checkpoints until one is on the wanted node.</summary>
    public async Task<IActorRef> CreateAsync(MapKind map, bool onContact)
    {
        for (var attempt = 0; attempt < NamesMax; attempt++)
        {
            var id = NextId();
            var reply = await CallAsync(new Create(id, $"c{id}", map), entity: null);
            var path = ActorPath.Parse(Encoding.UTF8.GetString(reply));
            if (path.Address.Equals(_contact) == onContact)
                return await _system.ActorSelection(path).ResolveOne(LiteralSystem.Patience);
        }

        throw new InvalidOperationException($"None of {NamesMax} entities started on the wanted node.");
    }

    /// <summary>Without an entity, the request goes through the cluster client and the shard region.</summary>
    public async Task<byte[]> CallAsync(Request request, IActorRef? entity)
    {
        var call = new TaskCompletionSource<Reply>(TaskCreationOptions.RunContinuationsAsynchronously);
        _calls[request.Id] = call;
        if (entity is null)
            _clusterClient.Tell(new ClusterClient.Send($"/system/sharding/{LiteralSystem.Region}", request, localAffinity: true), _receiver);
        else
            entity.Tell(request, _receiver);
        var reply = await call.Task.WaitAsync(LiteralSystem.Patience);
        _calls.TryRemove(request.Id, out _);
        if (reply.Error.Length > 0)
            throw new InvalidOperationException(reply.Error);
        return reply.Data;
    }

    private sealed class Receiver : ReceiveActor
    {
        public Receiver(ConcurrentDictionary<long, TaskCompletionSource<Reply>> calls) =>
            Receive<Reply>(reply => calls[reply.Id].SetResult(reply));
    }
}
