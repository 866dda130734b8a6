using System.Data.Common;
using System.Globalization;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Journal;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Losses;

/// <summary>
/// Finds, once in each start of a host, the checkpoints that the journal lists and that no host has.
/// <code>
///   read the journal --caught up--> compare with the view --some are missing--> read and compare again --> record and report
/// </code>
/// The second pass allows for changes that the cluster made meanwhile. Deletions and creations reach the journal before the replicas.
/// So the second read drops what was deleted normally, and the second comparison drops what was being created.
/// </summary>
public sealed class LossDetector
{
    private static readonly TimeSpan AgentTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ViewPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    private readonly JournalOptions _journal;
    private readonly TimeProvider _clock;
    private readonly ILoggingAdapter _log;
    private readonly long _startedAt;
    private readonly TaskCompletionSource _hasReported = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<CheckpointNode> _node = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _running;

    /// <summary>Begins to read the journal.</summary>
    public LossDetector(ActorSystem system, JournalOptions journal, TimeProvider clock)
    {
        (_journal, _clock, _startedAt) = (journal, clock, AisTime.Now(clock));
        _log = Akka.Event.Logging.GetLogger(system, typeof(LossDetector));
        _running = Task.Run(() => RunAsync(system));
    }

    /// <summary>
    /// Until this ends, no entity of this host records a checkpoint as lost. So each loss is still in the journal's rows, or in the record.
    /// </summary>
    public bool IsCounting => !_hasReported.Task.IsCompleted && !_running.IsCompleted;

    /// <summary>The check continues as soon as this node has caught up.</summary>
    public void Follow(CheckpointNode node) => _node.SetResult(node);

    /// <summary>Waits for the report, so that a host that says "ready" shows it.</summary>
    public Task ReportedAsync(CancellationToken waiting) =>
        Task.WhenAny(_hasReported.Task, _running, Task.Delay(Timeout.InfiniteTimeSpan, _clock, waiting));

    private async Task RunAsync(ActorSystem system)
    {
        using var ended = new CancellationTokenSource();
        var detection = DetectAsync(ended.Token);
        await Task.WhenAny(detection, system.WhenTerminated);
        await ended.CancelAsync();
        try
        {
            await detection;
        }
        catch (Exception e) // Nobody waits for this task, and the service works without it.
        {
            if (!system.WhenTerminated.IsCompleted)
                _log.Error(e, "this host cannot tell whether checkpoints were lost: {0}", e.Message);
        }
    }

    private async Task DetectAsync(CancellationToken stop)
    {
        HashSet<IncarnationId> listed = [];
        if (!_journal.IsInCluster)
            await ListAsync();
        var node = await _node.Task.WaitAsync(stop);
        await node.Filled.WaitAsync(stop);
        if (_journal.IsInCluster)
            await ListAsync(); // It cannot be read earlier.
        await WithJournalAsync(async journal => Report(node, await CompareAsync(journal, node, listed, stop)), stop);
        _hasReported.SetResult();
        if (_journal.IsInCluster)
            await WithJournalAsync(journal => ((ClusterLossJournal)journal).SweepAsync(stop), stop);

        Task ListAsync() => WithJournalAsync(journal => journal.ListAsync(includesLost: false, (life, _) => listed.Add(life.Id), stop), stop);
    }

    private async Task<LossRecord?> CompareAsync(ILossJournal journal, CheckpointNode node, HashSet<IncarnationId> listed, CancellationToken stop)
    {
        var (sequence, record) = await journal.ReadAsync(stop);
        var missing = listed.Where(id => record?.Reported.Contains(id) != true).ToHashSet();
        if (missing.Count > 0)
            missing.ExceptWith(await HeldAsync(node, stop));
        if (missing.Count == 0)
            return record;

        // A ready host has reported the losses before its start, and has held everything since. What it lacks was never created.
        var figures = await node.Services.Agent.Ask<ReplicaAgentProtocol.AgentFigures>(
            new ReplicaAgentProtocol.GetAgentFigures(0), AgentTimeout, stop);
        Dictionary<IncarnationId, CheckpointName> lost = [];
        await journal.ListAsync(includesLost: true, KeepIfMissing, stop);
        foreach (var id in await HeldAsync(node, stop))
            lost.Remove(id);
        (sequence, record) = await journal.ReadAsync(stop);

        // Each round records these, or finds what another starting host has recorded.
        while (LossRecord.After(record, lost, listed, _startedAt, AisTime.Now(_clock)) is { } next && !ReferenceEquals(next, record))
        {
            await journal.AppendIfAbsentAsync(sequence + 1, next, stop);
            (sequence, record) = await journal.ReadAsync(stop);
        }

        return record;

        void KeepIfMissing(CheckpointLife life, CheckpointName name)
        {
            if (missing.Contains(life.Id) && (!figures.HasArrivedPeer || life.Attributes.Flags.IsCollocated()))
                lost[life.Id] = name;
        }
    }

    /// <summary>The incarnations that the view has. Only a serving view knows them.</summary>
    private async Task<IEnumerable<IncarnationId>> HeldAsync(CheckpointNode node, CancellationToken stop)
    {
        while (true)
        {
            if (node.Services.Machine?.IsServing() != false
                && await node.Services.Agent.Ask<ReplicaAgentProtocol.AgentStatus>(new ReplicaAgentProtocol.GetAgentStatus(0), AgentTimeout, stop) is { Serving: true } status)
                return status.Incarnations.Select(held => held.Incarnation);
            await Task.Delay(ViewPause, _clock, stop);
        }
    }

    private void Report(CheckpointNode node, LossRecord? record)
    {
        if (record?.Last is not { } loss)
            return;
        node.Services.Counters.LastLoss = loss;
        var (what, when) = (CheckpointsText.Of(loss.Count, loss.Names), AisTime.ToUtc(loss.FoundAt).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
        if (loss.FoundAt >= _startedAt)
            _log.Warning(
                "Lost {0}: no running host has a replica. Found at {1}; 'checkpoint import FILE NAME' restores one from an export.",
                what,
                when);
        else
            _log.Info("The last loss was found before this start, at {0}: {1}.", when, what);
    }

    /// <summary>Tries until it has worked, or the host ends.</summary>
    private async Task WithJournalAsync(Func<ILossJournal, Task> step, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await using ILossJournal journal = _journal.IsInCluster
                    ? new ClusterLossJournal(await _node.Task, _clock, _log)
                    : new SqlLossJournal(await JournalConnection.OpenAsync(_journal, stop), _clock, _log);
                await step(journal);
                return;
            }
            catch (Exception e) when (e is DbException or IOException or SocketException or TimeoutException or AskTimeoutException)
            {
                _log.Warning("the check for lost checkpoints is tried again: {0}", e.Message.ReplaceLineEndings(" "));
            }

            await Task.Delay(RetryPause, _clock, stop);
        }
    }
}
