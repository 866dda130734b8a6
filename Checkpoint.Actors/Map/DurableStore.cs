using Akka.Actor;
using Akka.Configuration;
using Akka.DistributedData;
using Akka.DistributedData.Durable;
using Akka.Event;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using StoreBucket = Akka.DistributedData.Durable.Store;

namespace Checkpoint.Actors.Map;

/// <summary>
/// DistributedData's durable store on a host that has a <see cref="ContentStore"/>. One transaction per bucket would break the atomicity of
/// vector writes. So it buffers the buckets, and commits their parts together when the end-of-batch key arrives.
/// <code>
///   Replicator --bucket--------> buffered, confirmed at once
///   Replicator --end of batch--> the batch's parts --> writer's thread --commit--> SaveResult
/// </code>
/// It loads nothing into the map. The view chooses the store from which each checkpoint is restored, and the map follows that table.
/// </summary>
public sealed class DurableStore : ReceiveActor
{
    /// <summary>The configuration that a host with a store adds.</summary>
    public static readonly string Settings = $$"""
        akka.cluster.distributed-data.durable {
          keys = ["{{BucketKey.Prefix}}*"]
          store-actor-class = "{{typeof(DurableStore).FullName}}, {{typeof(DurableStore).Assembly.GetName().Name}}"
        }
        """;

    private readonly Dictionary<string, Bucket> _buffered = [];
    private readonly IActorRef _writer = Context.ActorOf(Props.Create(() => new Writer()).WithDispatcher("checkpoint-store-dispatcher"), "writer");

    /// <param name="config">Akka gives it to every durable store.</param>
    public DurableStore(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        Receive<LoadAll>(_ => Sender.Tell(LoadAllCompleted.Instance));
        Receive<StoreBucket>(OnStore);
    }

    private void OnStore(StoreBucket store)
    {
        if (store.Reply is not { SuccessMessage: UpdateSuccess update } reply)
            return; // Gossip never changes this host's own parts.
        if (update.Request is SaveRequest request)
        {
            CheckpointDelta[] deltas = [.. request.Batch.Checkpoints.Select(delta => WithBufferedParts(delta, request.Pool))];
            _writer.Tell(new Commit(request.Batch with { Checkpoints = deltas }), reply.ReplyTo);
            _buffered.Clear();
            return;
        }

        _buffered[store.Key] = (Bucket)store.Data.Data;
        reply.ReplyTo.Tell(update);
    }

    /// <returns>The delta with the map's parts. If the map lacks one, it has no parts and a part count of 0.</returns>
    private CheckpointDelta WithBufferedParts(CheckpointDelta delta, BucketPool pool)
    {
        var incarnation = delta.State.Incarnation;
        List<PartSnapshot> parts = [];
        foreach (var wanted in delta.Parts)
        {
            var bucket = _buffered.GetValueOrDefault(BucketKey.Of(pool, pool.BucketOf(incarnation, wanted.Number)).Id);
            if (bucket?.Parts.GetValueOrDefault(incarnation)?.Own is not { } part || (part.Number, part.Stamp) != (wanted.Number, wanted.Stamp))
                return delta with { PartCount = 0, Parts = [] };
            parts.Add(part);
        }

        return delta with { Parts = parts };
    }

    /// <summary>
    /// Sent with the update of <see cref="BucketKey.EndOfBatch"/>. Answered by <see cref="SectionMapProtocol.SaveResult"/>.
    /// </summary>
    internal sealed record SaveRequest(WriteBatch Batch, BucketPool Pool) : INoSerializationVerificationNeeded;

    private sealed record Commit(WriteBatch Batch) : INoSerializationVerificationNeeded;

    private sealed record NextStep : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record CheckFiles : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>Blocks on disk I/O, so it has its own thread.</summary>
    private sealed class Writer : ReceiveActor, IWithTimers
    {
        /// <summary>A host without writes makes no commit that could notice the loss of its files.</summary>
        private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

        private bool _isReclaiming;

        public Writer()
        {
            Receive<Commit>(commit =>
            {
                Sender.Tell(Save(Store, commit.Batch) with
                {
                    NeedsRewrite = Store.NeedsRewrite,
                    IsShrinking = _isReclaiming || commit.Batch.Deleted.Count > 0,
                });
                if (!_isReclaiming && !Store.NeedsRewrite)
                    Reclaim();
                if (!Timers.IsTimerActive(nameof(CheckFiles)))
                    Timers.StartPeriodicTimer(nameof(CheckFiles), new CheckFiles(), CheckInterval);
            });
            Receive<NextStep>(_ => Reclaim());
            Receive<CheckFiles>(_ =>
            {
                if (!Store.NeedsRewrite && Store.WasChanged)
                    Context.System.EventStream.Publish(new SectionMapProtocol.StoreChanged());
            });
        }

        public ITimerScheduler Timers { get; set; } = null!;

        private static ContentStore Store => MapExtension.Get(Context.System).Store!;

        /// <summary>One step per message, so that commits come in between.</summary>
        private void Reclaim()
        {
            try
            {
                _isReclaiming = Store.Reclaim();
            }
            catch (Exception e) // The next commit tries again, and reports an error that persists.
            {
                _isReclaiming = false;
                Context.GetLogger().Debug("The store could not give back disk space: {0}", e.Message);
            }

            if (_isReclaiming)
                Self.Tell(new NextStep());
        }

        private static SectionMapProtocol.SaveResult Save(ContentStore store, WriteBatch batch)
        {
            if (batch.Checkpoints.FirstOrDefault(delta => delta.PartCount == 0) is { } lacking)
                return new($"the section map lacks a part of {lacking.State.Name}", store.Count, store.Bytes);
            try
            {
                var rewrites = store.Commit(batch);
                return new(Failure: null, store.Count, store.Bytes) { Rewrites = rewrites };
            }
            catch (Exception e) // After any error the host keeps serving from memory, and reports it.
            {
                return new(e.Message.ReplaceLineEndings(" "), store.Count, store.Bytes);
            }
        }
    }
}
