using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Mirror;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;
using Checkpoint.Transport.Tls;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Joins one sender after another, and leads what the Replicator merges to the machine. Any thread may ask for its status.</summary>
/// <param name="storeId">Tells the hosts that it is the same mirror as before.</param>
/// <param name="certificate">Gives the one in use; null without TLS.</param>
/// <param name="clock">Its timestamps are nanoseconds.</param>
internal sealed class MirrorFollower(
    MirrorOptions options,
    MirrorMachine machine,
    Guid storeId,
    MirrorFiles files,
    HostFinder hosts,
    Func<TlsCredentials?> certificate,
    ILoggingAdapter log,
    TimeProvider clock)
{
    /// <summary>After so many joins in a row without a step, another host gets its turn.</summary>
    private const int FruitlessJoinsMax = 2;

    private const int ImportersMax = 64;

    private static readonly TimeSpan RoundInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    /// <summary>A host takes snapshots before it finds them too large, and a failing save may write everything before it fails.</summary>
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(5);

    /// <summary>Gossip finds a sender that is gone. This is for one that is there, and sends nothing.</summary>
    private static readonly TimeSpan StepLimit = TimeSpan.FromSeconds(60);

    /// <summary>No save may end after a promotion has begun.</summary>
    private readonly Lock _saving = new();
    private readonly Dictionary<string, int> _fruitless = [];
    private readonly long _startedAt = clock.GetTimestamp();
    private volatile Trouble? _trouble = new(MirrorState.Disconnected, "it is starting");
    private volatile string _sender = "";
    private volatile SessionId[] _importers = [];
    private long _saveBeganAt = long.MaxValue;
    private (PromotionPrepared Answer, long At)? _lastAnswer;

    public long Joins { get; private set; }

    public MirrorReport Report
    {
        get
        {
            var (state, detail) = Present();
            var lag = clock.GetTimestamp() - (machine.Round?.AskedAt ?? _startedAt);
            var warnings = Warnings().ToList();
            var lagMax = AisTime.FromTimeSpan(options.LagMax);
            var lags = lag > lagMax ? MirrorWarnings.Lags : MirrorWarnings.None;
            if (warnings.Count > 0)
                lagMax = -(long)warnings.Aggregate(lags, (all, warning) => all | warning.Kind);
            var details = warnings.Select(warning => warning.Text).Append(detail).Where(text => text.Length > 0);
            return new(options.Common.Name, state, string.Join("; ", details), _sender, machine.Round is not null, lag, lagMax);
        }
    }

    /// <summary>
    /// What the first site has last answered before a promotion began. A repeated promotion compares it with a new answer.
    /// </summary>
    public PromotionPrepared? Preparation { get; private set; }

    /// <inheritdoc cref="KnownImporters" path="/param"/>
    public IReadOnlyList<SessionId> Importers => _importers;

    /// <summary>What the promotion moves; null unless one has begun.</summary>
    public Move? Move => files.Promotion == Promotion.None ? null : files.Move;

    public MirrorStatus Status =>
        new(
            Report,
            machine.Cluster,
            machine.Round?.Time ?? 0,
            machine.Saved.Count,
            machine.Saved.Bytes,
            files.PromotedAt,
            files.Kept.Paths);

    public void OnPrepared(PromotionPrepared answer)
    {
        if (files.Promotion == Promotion.None)
            _lastAnswer = (answer, clock.GetTimestamp());
    }

    /// <inheritdoc cref="MirrorMachine.Promote"/>
    /// <param name="begin">Null at the end.</param>
    public void Promote(Promotion stage, BeginPromotion? begin = null)
    {
        lock (_saving)
        {
            if (begin is not null && files.Promotion != Promotion.Done)
            {
                files.Record(begin.Move);
                _importers = [.. _importers.TakeLast(ImportersMax), .. begin.Importers];
            }

            // An answer tells of all later writes only if the saved round has all earlier ones.
            if (files.Promotion == Promotion.None && _lastAnswer is var (answer, at) && machine.Round?.AskedAt > at)
                Preparation = answer;
            machine.Promote(stage);
        }

        log.Warning("{0}", Report.Text);
    }

    /// <summary>It blocks until the mirror is promoted or stopped.</summary>
    public void Run(CancellationToken stop)
    {
        while (GoesOn(stop))
        {
            var began = clock.GetTimestamp();
            var end = TryFollow(stop);
            if (GoesOn(stop))
                Note(end);
            WaitUntil(began, _trouble?.State == MirrorState.Disconnected ? RetryPause : FailurePause, stop);
        }
    }

    private static MirrorState StateOf(Exception e) => e switch
    {
        CheckpointException { Status: AisStatus.Exist } => MirrorState.OtherCluster,
        CheckpointException { Status: AisStatus.NoMemory } or OutOfMemoryException => MirrorState.OutOfMemory,
        _ => MirrorState.Disconnected,
    };

    private bool GoesOn(CancellationToken stop) => files.Promotion == Promotion.None && !stop.IsCancellationRequested;

    private IEnumerable<(MirrorWarnings Kind, string Text)> Warnings()
    {
        var kept = files.Kept;
        if (kept.IsFull)
            yield return (MirrorWarnings.ExportsAreFull, "");
        if (kept.Paths is [.., var newest] all)
            yield return (MirrorWarnings.KeepsExports, $"it keeps {newest}{(all.Count > 1 ? $" and {all.Count - 1} more" : "")}");
        var now = clock.GetUtcNow();
        if (certificate() is { } own && now >= own.RenewAt)
            yield return (MirrorWarnings.CertificateEnds, $"its certificate {(now < own.Expires ? "expires" : "has expired")} at {own.Expires:u}");
    }

    private Trouble Present()
    {
        if (files.Promotion != Promotion.None)
            return new(files.Promotion == Promotion.Done ? MirrorState.Promoted : MirrorState.Promoting, "");
        if (_trouble is { } trouble)
            return trouble;
        var state = machine.HasSavedInJoin ? MirrorState.Following : MirrorState.Copying;
        if (Volatile.Read(ref _saveBeganAt) < clock.GetTimestamp() - AisTime.FromTimeSpan(FailurePause))
            return new(state, "it waits for its disk");
        return new(state, machine.Head is { EndsRound: false } head ? $"{head.Percent}% of the next round has arrived" : "");
    }

    /// <returns>Why the join has ended.</returns>
    private Trouble TryFollow(CancellationToken stop)
    {
        try
        {
            return new(MirrorState.Disconnected, Follow(stop));
        }
        catch (Exception e) // Whatever it is, the saved round must stay readable, and a new join may succeed.
        {
            return new(StateOf(e), e is IOException ? e.Message : HostSession.CauseOf(e));
        }
    }

    /// <returns>Why the link has ended.</returns>
    private string Follow(CancellationToken stop)
    {
        var map = machine.Join();
        var sender = AskForSender([.. map.Select(entry => entry.Value.Digest)]);
        using var link = MirrorLink.Connect(sender, options.Transport, clock, () => GoesOn(stop) ? null : "the mirror no longer follows");
        link.Write(map.Where(entry => entry.Value.Digest != 0));
        var hasJoined = link.WaitUntilJoined();
        if (!hasJoined)
            return link.EndReason!;
        Joins++;
        _trouble = null;
        log.Info("joined {0} at {1}:{2}", _sender, sender.Host, sender.Port);
        for (var began = clock.GetTimestamp(); ReceiveRound(link); began = clock.GetTimestamp())
        {
            Save();
            WaitUntil(began, _trouble is null ? RoundInterval : FailurePause, stop);
        }

        return link.EndReason!;
    }

    private Address AskForSender(List<ulong> digests)
    {
        // If the link heals during this search, the last sender still comes first below.
        hosts.OpenAny().Dispose();
        List<(string Address, Exception Cause)> refusals = [];
        foreach (var address in hosts.Candidates.OrderBy(candidate => _fruitless.GetValueOrDefault(candidate) / FruitlessJoinsMax))
        {
            try
            {
                using var session = hosts.Open(address);
                var join = new JoinMirror(
                    options.Common.Name, storeId, machine.Cluster, HostProtocol.Version, options.MemoryMax, address[..address.LastIndexOf(':')], digests);
                var accepted = (JoinAccepted)session.Call(join)!;
                hosts.Sender = address;
                _sender = session.Welcome.HostName;
                _fruitless[address] = _fruitless.GetValueOrDefault(address) + 1;
                return Address.Parse(accepted.Address);
            }
            catch (Exception e) when (HostSession.Ends(e))
            {
                refusals.Add((address, e));
            }
        }

        var causes = refusals.GroupBy(refusal => HostSession.CauseOf(refusal.Cause), refusal => refusal.Address);
        var gravest = refusals.Select(refusal => refusal.Cause).MaxBy(StateOf) as CheckpointException;
        throw new CheckpointException(
            gravest?.Status ?? AisStatus.TryAgain, string.Join("; ", causes.Select(cause => $"{string.Join(", ", cause)}: {cause.Key}")));
    }

    /// <returns>False if the link has ended before the round.</returns>
    private bool ReceiveRound(MirrorLink link)
    {
        do
        {
            link.Send(machine.Acknowledge(clock.GetTimestamp()));
            for (var isWhole = false; !isWhole;)
            {
                if (link.Receive<MapEntry>(StepLimit) is not { } entry)
                    return false;
                isWhole = machine.OnMerged(entry);
            }

            _fruitless.Clear();
        }
        while (!machine.Head!.EndsRound);
        return true;
    }

    private void Save()
    {
        var isFirst = !machine.HasSavedInJoin || _trouble is not null;
        machine.OnDeleted(hosts.FindDeletions(machine.FindGone(), cause => log.Info("a host does not tell its deletions: {0}", cause)));
        Volatile.Write(ref _saveBeganAt, clock.GetTimestamp());
        try
        {
            lock (_saving)
                machine.Save();
            _trouble = null;
            if (isFirst)
                log.Info("saved a round of {0} checkpoints, {1} MiB", machine.Saved.Count, machine.Saved.Bytes >> 20);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StoreDamagedException)
        {
            Note(new(MirrorState.DiskFailing, e.Message));
        }
        finally
        {
            Volatile.Write(ref _saveBeganAt, long.MaxValue);
        }
    }

    private void Note(Trouble trouble)
    {
        var isNew = trouble != _trouble;
        _trouble = trouble;
        if (isNew)
            log.Warning("{0}", Report.Text);
    }

    private void WaitUntil(long since, TimeSpan time, CancellationToken stop)
    {
        var left = time - clock.GetElapsedTime(since);
        if (left > TimeSpan.Zero)
            stop.WaitHandle.WaitOne(left);
    }

    private sealed record Trouble(MirrorState State, string Detail);
}
