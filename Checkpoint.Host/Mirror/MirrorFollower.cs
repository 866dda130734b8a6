using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Mirror;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Joins one sender after another, and leads what the Replicator merges to the machine. Any thread may ask for its status.</summary>
/// <param name="storeId">Tells the hosts that it is the same mirror as before.</param>
/// <param name="clock">Its timestamps are nanoseconds.</param>
internal sealed class MirrorFollower(
    MirrorOptions options, MirrorMachine machine, Guid storeId, MirrorFiles files, HostFinder hosts, ILoggingAdapter log, TimeProvider clock)
{
    /// <summary>After so many joins in a row without a step, another host gets its turn.</summary>
    private const int FruitlessJoinsMax = 2;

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
    private long _saveBeganAt = long.MaxValue;

    public long Joins { get; private set; }

    public MirrorReport Report
    {
        get
        {
            var (state, detail) = Present();
            var lag = clock.GetTimestamp() - (machine.Round?.AskedAt ?? _startedAt);
            return new(options.Common.Name, state, detail, _sender, machine.Round is not null, lag, AisTime.FromTimeSpan(options.LagMax));
        }
    }

    public MirrorStatus Status =>
        new(Report, machine.Cluster, machine.Round?.Time ?? 0, machine.Saved.Count, machine.Saved.Bytes, files.PromotedAt, files.KeptFiles);

    /// <inheritdoc cref="MirrorMachine.Promote"/>
    public void Promote(Promotion stage)
    {
        lock (_saving)
            machine.Promote(stage);
        log.Warning("{0}", Report.Text);
    }

    /// <summary>It blocks until the mirror is promoted or stopped.</summary>
    public void Run(CancellationToken stop)
    {
        while (GoesOn(stop))
        {
            var began = clock.GetTimestamp();
            try
            {
                Follow(stop);
            }
            catch (Exception e) // Whatever it is, the saved round must stay readable, and a new join may succeed.
            {
                if (GoesOn(stop))
                    Note(new(StateOf(e), e is IOException ? e.Message : HostSession.CauseOf(e)));
            }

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

    /// <summary>It ends only by an exception.</summary>
    private void Follow(CancellationToken stop)
    {
        var map = machine.Join();
        var sender = AskForSender([.. map.Select(entry => entry.Value.Digest)]);
        using var link = MirrorLink.Connect(sender, options.Transport, clock, () =>
        {
            if (!GoesOn(stop))
                throw new OperationCanceledException();
        });
        link.Write(map.Where(entry => entry.Value.Digest != 0));
        link.WaitUntilJoined();
        Joins++;
        _trouble = null;
        log.Info("joined {0} at {1}:{2}", _sender, sender.Host, sender.Port);
        while (true)
        {
            var began = clock.GetTimestamp();
            ReceiveRound(link);
            Save();
            WaitUntil(began, _trouble is null ? RoundInterval : FailurePause, stop);
        }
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

    private void ReceiveRound(MirrorLink link)
    {
        do
        {
            link.Send(machine.Acknowledge(clock.GetTimestamp()));
            for (var isWhole = false; !isWhole;)
                isWhole = machine.OnMerged(link.Receive<MapEntry>(StepLimit));
            _fruitless.Clear();
        }
        while (!machine.Head!.EndsRound);
    }

    private void Save()
    {
        var isFirst = !machine.HasSavedInJoin || _trouble is not null;
        Volatile.Write(ref _saveBeganAt, clock.GetTimestamp());
        try
        {
            lock (_saving)
                machine.Save();
            files.DeleteOldExports();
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
