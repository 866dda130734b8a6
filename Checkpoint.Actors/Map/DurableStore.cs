using Akka.Actor;
using Akka.Configuration;
using Akka.DistributedData;
using Akka.DistributedData.Durable;
using Checkpoint.Actors.Saving;
using Checkpoint.Actors.Storage;

namespace Checkpoint.Actors.Map;

/// <summary>
/// DistributedData's durable store on a host that has a <see cref="ContentStore"/>. A transaction for each bucket would tear vectors, so it gathers buckets,
/// and commits their parts together when the key of a cut comes.
/// <code>
///   Replicator --bucket--> gathered, confirmed at once      Replicator --cut key--> the cut's parts --> writer's thread --commit--> CutEnded
/// </code>
/// It loads nothing into the map. A restore takes each checkpoint from one host's store, which a view decides; the map then follows the restored table.
/// </summary>
public sealed class DurableStore : ReceiveActor
{
    /// <summary>What a host with a store adds to its configuration.</summary>
    public static readonly string Settings = $$"""
        akka.cluster.distributed-data.durable {
          keys = ["{{BucketKey.Prefix}}*"]
          store-actor-class = "{{typeof(DurableStore).FullName}}, {{typeof(DurableStore).Assembly.GetName().Name}}"
        }
        """;

    private readonly Dictionary<string, Bucket> _gathered = [];
    private readonly IActorRef _writer = Context.ActorOf(Props.Create(() => new Writer()).WithDispatcher("checkpoint-store-dispatcher"), "writer");

    /// <param name="config">Akka gives it to every durable store.</param>
    public DurableStore(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        Receive<LoadAll>(_ => Sender.Tell(LoadAllCompleted.Instance));
        Receive<Store>(OnStore);
    }

    private void OnStore(Store store)
    {
        if (store.Reply is not { SuccessMessage: UpdateSuccess update } reply)
            return; // Gossip changes no part of this host's.
        if (update.Request is CutRequest request)
        {
            _writer.Tell(new Commit(request.Cut with { Copies = [.. request.Cut.Copies.Select(copy => AsGathered(copy, request.Pool))] }), reply.ReplyTo);
            _gathered.Clear();
            return;
        }

        _gathered[store.Key] = (Bucket)store.Data.Data;
        reply.ReplyTo.Tell(update);
    }

    /// <returns>The copy with the parts that the map has; with none, and a count of 0, if the map lacks one.</returns>
    private CopyChange AsGathered(CopyChange copy, BucketPool pool)
    {
        var incarnation = copy.State.Incarnation;
        List<PartSnapshot> parts = [];
        foreach (var wanted in copy.Parts)
        {
            var bucket = _gathered.GetValueOrDefault(BucketKey.Of(pool, pool.BucketOf(incarnation, wanted.Number)).Id);
            if (bucket?.Parts.GetValueOrDefault(incarnation)?.Own is not { } part || (part.Number, part.Stamp) != (wanted.Number, wanted.Stamp))
                return copy with { PartCount = 0, Parts = [] };
            parts.Add(part);
        }

        return copy with { Parts = parts };
    }

    /// <summary>Goes with the update of <see cref="BucketKey.Cut"/>, which is answered by <see cref="SectionMapProtocol.CutEnded"/>.</summary>
    internal sealed record CutRequest(StoreCut Cut, BucketPool Pool) : INoSerializationVerificationNeeded;

    private sealed record Commit(StoreCut Cut) : INoSerializationVerificationNeeded;

    /// <summary>It waits for the disk, on a thread of its own.</summary>
    private sealed class Writer : ReceiveActor
    {
        public Writer() => Receive<Commit>(commit =>
        {
            var store = MapExtension.Get(Context.System).Store!;
            Sender.Tell(new SectionMapProtocol.CutEnded(Failure(store, commit.Cut), store.Count, store.Bytes));
        });

        private static string? Failure(ContentStore store, StoreCut cut)
        {
            if (cut.Copies.FirstOrDefault(copy => copy.PartCount == 0) is { } lacking)
                return $"the section map lacks a part of {lacking.State.Name}";
            try
            {
                store.Commit(cut);
                return null;
            }
            catch (Exception e) // Whatever it is, the host goes on from memory and reports it.
            {
                return e.Message.ReplaceLineEndings(" ");
            }
        }
    }
}
