using Checkpoint.Protocol;
using Checkpoint.Redis;

namespace Checkpoint.Simulation;

/// <summary>A <see cref="CommitQueue"/> whose invariants are checked after each step, for the simulation and the transcripts.</summary>
internal sealed class VerifiedQueue(IQueueHost host, TimeSpan timeout)
{
    private readonly CommitQueue _queue = new(host, timeout);
    private readonly List<QueueEffect.Request> _unanswered = [];

    public long DueAt => _queue.DueAt;

    public bool HasWaiters => _queue.HasWaiters;

    public void Add(Work work) => _queue.Add(work);

    public List<QueueEffect> Step(QueueInput input, QueueTime now)
    {
        if (input is QueueInput.Response response)
        {
            var answered = _unanswered.RemoveAll(request => request.Batch == response.Batch);
            Invariant.Require(answered == 1, "a response ends exactly one request");
        }

        List<QueueEffect> effects = [];
        _queue.Step(input, now, effects);
        _unanswered.AddRange(effects.OfType<QueueEffect.Request>());
        _queue.Verify(_unanswered);
        return effects;
    }
}
