using Akka.Actor;
using Akka.DistributedData;
using Akka.Event;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>
/// Puts the stable content of this host's agent into its DistributedData map.
/// <code>
///   PartsChanged, Dropped --gather by bucket--> flush timer --Update(WriteLocal)--> Replicator
///                                                  ^  at most N on their way            |
///                                                  `------------ UpdateSuccess ---------'
/// </code>
/// WriteLocal, because every host's agent writes the same stable content to its own Replicator; gossip repairs what then still differs.
/// Behind a slow Replicator it gathers, of each part the newest snapshot only.
/// The buckets of a write batch do not wait for the timer, and the end-of-batch key follows them.
/// </summary>
public sealed class SectionMap : ReceiveActor
{
    private readonly IActorRef _replicator;
    private readonly BucketPool _pool;
    private readonly HeldIncarnations _held;
    private readonly SectionMapOptions _options;
    private readonly TimeProvider _clock;
    private readonly PendingBuckets _pending;
    private readonly HashSet<IncarnationId> _leftOut = [];
    private readonly ILoggingAdapter _log = Context.GetLogger();

    /// <summary>The buckets of the write batch that the Replicator has yet to get.</summary>
    private readonly HashSet<int> _batchBuckets = [];

    /// <summary>Drops that wait for the end of the write batch, whose parts the store reads until then.</summary>
    private readonly List<SectionMapProtocol.Dropped> _afterSave = [];
    private (SectionMapProtocol.Save Save, IActorRef Asker, bool IsSent)? _save;
    private ITimer? _flushTimer;

    public SectionMap(IActorRef replicator, BucketPool pool, SectionMapOptions options, TimeProvider clock)
    {
        _replicator = replicator;
        _pool = pool;
        _options = options;
        _clock = clock;
        _held = MapExtension.Get(Context.System).Held;
        _pending = new PendingBuckets(pool);
        Receive<SectionMapProtocol.PartsChanged>(OnPartsChanged);
        Receive<SectionMapProtocol.Dropped>(OnDropped);
        Receive<SectionMapProtocol.Batch>(OnBatch);
        Receive<SectionMapProtocol.SaveResult>(OnSaveResult);
        Receive<SectionMapProtocol.Locate>(OnLocate);
        Receive<Flush>(OnFlush);
        Receive<UpdateSuccess>(OnUpdateSuccess);
        Receive<ModifyFailure>(OnModifyFailure);
        Receive<IUpdateFailure>(failure => throw new InvalidOperationException($"{failure.Key.Id} was not written: {failure.GetType().Name}"));
    }

    public static Props Props(IActorRef replicator, BucketPool pool, SectionMapOptions options, TimeProvider clock) =>
        Akka.Actor.Props.Create(() => new SectionMap(replicator, pool, options, clock));

    protected override void PostStop()
    {
        _flushTimer?.Dispose();
        _pending.DropAll();
    }

    private void OnBatch(SectionMapProtocol.Batch batch)
    {
        foreach (var message in batch.Messages)
            if (message is SectionMapProtocol.Dropped dropped)
                OnDropped(dropped);
            else if (message is SectionMapProtocol.Save save)
                OnSave(save);
            else
                OnPartsChanged((SectionMapProtocol.PartsChanged)message);
    }

    private void OnSave(SectionMapProtocol.Save save)
    {
        foreach (var delta in save.Changes.Checkpoints)
        {
            var incarnation = delta.State.Incarnation;
            _held.AddSaved(incarnation);
            _held.Add(incarnation);
            _pending.Take(new(incarnation, delta.Parts) { PartCount = delta.PartCount });
            foreach (var part in delta.Parts)
                _batchBuckets.Add(_pool.BucketOf(incarnation, part.Number));
        }

        foreach (var bucket in _batchBuckets)
            _pending.Hurry(bucket);
        _save = (save, Sender, IsSent: false);
        SendUpdates();
    }

    private void OnSaveResult(SectionMapProtocol.SaveResult result)
    {
        _save!.Value.Asker.Tell(result);
        _save = null;
        _afterSave.ForEach(OnDropped);
        _afterSave.Clear();
    }

    private void OnLocate(SectionMapProtocol.Locate wanted)
    {
        var located = _pending.Locate(wanted);
        foreach (var part in located.Parts)
            _pending.Hurry(part.Bucket);
        SendUpdates();
        Sender.Tell(located);
    }

    private void OnPartsChanged(SectionMapProtocol.PartsChanged changed)
    {
        if (_leftOut.Contains(changed.Incarnation))
        {
            foreach (var part in changed.Parts)
                part.Dispose();
            return;
        }

        try
        {
            if (_pending.Take(changed))
                _held.Add(changed.Incarnation); // Before its first part is written, or merge would drop it.
        }
        catch (Exception e)
        {
            LeaveOut(changed.Incarnation, e);
        }

        SendUpdates();
        ArmFlush();
    }

    /// <summary>Half of its pages would be worse than none. The agent's table has them all, so only stale reads are refused.</summary>
    private void LeaveOut(IncarnationId incarnation, Exception cause)
    {
        _log.Error("{0} is omitted from the section map: {1}: {2}", incarnation, cause.GetType().Name, cause.Message);
        OnDropped(new SectionMapProtocol.Dropped(incarnation));
        _leftOut.Add(incarnation);
    }

    private void OnDropped(SectionMapProtocol.Dropped dropped)
    {
        if (_save is not null && _held.IsSaved(dropped.Incarnation))
        {
            _afterSave.Add(dropped);
            return;
        }

        _leftOut.Remove(dropped.Incarnation);
        var wasGossiped = _held.Remove(dropped.Incarnation); // At once: gossip must not bring it back while the removal waits.
        _pending.Drop(dropped.Incarnation, wasGossiped);
        ArmFlush();
    }

    private void OnFlush(Flush flush)
    {
        _flushTimer?.Dispose();
        _flushTimer = null;
        _pending.Flush(_options.BucketsPerFlushMax);
        SendUpdates();
        ArmFlush();
    }

    private void OnUpdateSuccess(UpdateSuccess success)
    {
        _pending.Written(((BucketUpdate)success.Request!).Bucket);
        SendUpdates();
    }

    /// <summary>The bucket is as it was: there was no memory to change it. What it should have dropped goes with its next change or merge.</summary>
    private void OnModifyFailure(ModifyFailure failure)
    {
        if (failure.Request is not BucketUpdate update)
        {
            OnSaveResult(new($"the section map: {failure.Cause.Message}", 0, 0));
            return;
        }

        _pending.Written(update.Bucket);
        foreach (var incarnation in update.Changes.Keys)
            if (_held.Contains(incarnation) && !_held.IsSaved(incarnation)) // The write batch of a saved one fails, and is retried.
                LeaveOut(incarnation, failure.Cause);
        SendUpdates();
        ArmFlush();
    }

    private void SendUpdates()
    {
        while (_pending.InFlightCount < _options.UpdatesInFlightMax && _pending.TryTake(out var bucket, out var changes))
        {
            _batchBuckets.Remove(bucket);
            _replicator.Tell(Dsl.Update(
                BucketKey.Of(_pool, bucket), Bucket.Empty(_held), WriteLocal.Instance, new BucketUpdate(bucket, changes), value => value.With(changes)));
        }

        if (_save is not { IsSent: false } open || _batchBuckets.Count > 0)
            return;
        _save = open with { IsSent = true };
        var request = new DurableStore.SaveRequest(open.Save.Changes, _pool);
        _replicator.Tell(Dsl.Update(BucketKey.EndOfBatch, Bucket.Empty(_held), WriteLocal.Instance, request, value => value));
    }

    private void ArmFlush()
    {
        if (_flushTimer is not null || _pending.DirtyCount == 0)
            return;
        var self = Self;
        _flushTimer = _clock.CreateTimer(
            _ => self.Tell(Flush.Instance), null, _options.FlushInterval, Timeout.InfiniteTimeSpan);
    }

    private sealed record BucketUpdate(int Bucket, IReadOnlyDictionary<IncarnationId, PartSnapshot?> Changes) : INoSerializationVerificationNeeded;

    private sealed record Flush : INoSerializationVerificationNeeded
    {
        public static readonly Flush Instance = new();
    }
}
