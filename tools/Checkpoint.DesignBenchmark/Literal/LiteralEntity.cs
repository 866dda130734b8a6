using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Akka.DistributedData;
using Akka.Persistence;

namespace Checkpoint.DesignBenchmark.Literal;

/// <summary>
/// One checkpoint. Its creation is in the journal, and its sections are in a map of DistributedData.
/// One update is in flight, and the writes that arrive meanwhile share the next. That also keeps the deltas of Akka's dictionary in order;
/// otherwise the replicas would refuse them, and get the whole map.
/// </summary>
internal sealed class LiteralEntity : ReceivePersistentActor
{
    private static readonly WriteAll ToAll = new(LiteralSystem.Patience / 2);

    private readonly IActorRef _replicator = DistributedData.Get(Context.System).Replicator;
    private readonly UniqueAddress _node = Cluster.Get(Context.System).SelfUniqueAddress;
    private readonly LWWDictionaryKey<int, byte[]> _dictionaryKey;
    private readonly DeltaMapKey _deltaKey;
    private readonly List<(Write Write, IActorRef Client)> _waiting = [];
    private (Write Write, IActorRef Client)[] _inFlight = [];
    private MapKind _map;

    public LiteralEntity(string name)
    {
        PersistenceId = name;
        _dictionaryKey = new(name);
        _deltaKey = new(name);
        Recover<Create>(created => _map = created.Map);
        Command<Create>(create => Persist(create, OnCreated));
        Command<Write>(OnWrite);
        Command<IUpdateResponse>(OnUpdated);
        CommandAsync<Read>(OnReadAsync);
    }

    public override string PersistenceId { get; }

    private void OnCreated(Create create)
    {
        _map = create.Map;
        Sender.Tell(new Reply(create.Id, Encoding.UTF8.GetBytes(Self.Path.ToStringWithAddress(_node.Address))));
    }

    private void OnWrite(Write write)
    {
        _waiting.Add((write, Sender));
        if (_inFlight.Length == 0)
            SendWaiting();
    }

    private void OnUpdated(IUpdateResponse response)
    {
        var error = response.IsSuccessful ? "" : $"WriteAll failed: {response}";
        foreach (var (write, client) in _inFlight)
            client.Tell(new Reply(write.Id, [], error));
        _inFlight = [];
        if (_waiting.Count > 0)
            SendWaiting();
    }

    private void SendWaiting()
    {
        _inFlight = [.. _waiting];
        _waiting.Clear();
        var writes = Array.ConvertAll(_inFlight, call => call.Write);
        var update = _map == MapKind.DeltaMap
            ? Dsl.Update(_deltaKey, DeltaMap.Empty, ToAll, map => map.With(writes))
            : Dsl.Update(_dictionaryKey, LWWDictionary<int, byte[]>.Empty, ToAll, map => writes.Aggregate(map, With));
        _replicator.Tell(update);
    }

    private LWWDictionary<int, byte[]> With(LWWDictionary<int, byte[]> map, Write write) => map.SetItem(_node, write.Section, write.Data);

    private async Task OnReadAsync(Read read)
    {
        var maps = DistributedData.Get(Context.System);
        var data = _map == MapKind.DeltaMap
            ? (await maps.GetAsync(_deltaKey, ReadLocal.Instance)).Sections[read.Section].Data
            : (await maps.GetAsync(_dictionaryKey, ReadLocal.Instance))[read.Section];
        Sender.Tell(new Reply(read.Id, data));
    }
}
