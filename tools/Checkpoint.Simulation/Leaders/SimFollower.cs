using System.Buffers.Binary;
using Checkpoint.Client.Following;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Simulation.Leaders;

/// <summary>Runs the client's <see cref="FollowerState"/> as the client's follower does, and keeps its copy.</summary>
internal sealed class SimFollower
{
    private readonly SimWorld _world;
    private readonly SimConnection _connection;
    private readonly LeaderJudge _judge;
    private readonly FollowerState _state = new();
    private readonly List<(long Position, Action Reached)> _waiters = [];
    private int _subscription;
    private bool _isSubscribed;
    private bool _isInRound;

    public SimFollower(SimWorld world, SimConnection connection, LeaderJudge judge)
    {
        (_world, _connection, _judge) = (world, connection, judge);
        connection.Attached = Subscribe;
        connection.Pushed = OnPushed;
    }

    public Dictionary<SectionId, long> Copy { get; } = [];

    /// <summary>Gets the position up to which the copy has every update.</summary>
    public Action<long> Followed { get; set; } = _ => { };

    public long Applied => _state.Applied;

    public void CatchUp(Action reached)
    {
        var floor = _judge.Committed;
        if (_judge.IsSynchronous)
            AskTarget();
        else
            _connection.Insist(() => new Synchronize(_connection.FollowerHandle), _ => AskTarget());

        void AskTarget() => _connection.Insist(() => new CatchUp(_connection.FollowerHandle), target =>
        {
            _waiters.Add((((CatchUpTo)target!).Position, OnReached));
            TellWaiters();
        });

        void OnReached()
        {
            reached();
            _judge.OnCaughtUp(Copy, floor);
        }
    }

    private void Subscribe()
    {
        var subscription = ++_subscription;
        var isFirst = _state.Told == FollowerState.Nowhere;
        _isSubscribed = false;
        _connection.Ask(Tracking, answer =>
        {
            if (subscription != _subscription)
                return;
            if (answer.Body is Tracked tracked)
                OnSubscribed(isFirst ? null : tracked.Missed, tracked.Position);
            else
                _connection.Later(Retry);
        });

        Command Tracking() =>
            isFirst ? new TrackAndCompare(_connection.FollowerHandle) : new TrackFrom(_connection.FollowerHandle, _state.Told);

        void Retry()
        {
            if (subscription == _subscription)
                Subscribe();
        }
    }

    private void OnSubscribed(IReadOnlyList<MissedChange>? missed, long position)
    {
        _isSubscribed = true;
        if (missed is null)
            _state.OnGap(_world.Time);
        foreach (var (sequence, change) in missed ?? [])
            _state.OnChanged(change.Id, sequence, change.Size, _world.Time);
        _state.OnTold(position, _world.Time);
        BeginRound();
    }

    private void OnPushed(IMessage message)
    {
        if (!_isSubscribed)
            return;
        if (message is Changed changed)
        {
            foreach (var change in changed.Changes)
                _state.OnChanged(change.Id, changed.Position, change.Size, _world.Time);
            _state.OnTold(changed.Position, _world.Time);
            BeginRound();
        }
        else if (_world.Random.Chance(0.5))
        {
            OnSubscribed(missed: null, ((Gap)message).Position); // As when the host cannot tell what was missed, which is rare here.
        }
        else
        {
            _isSubscribed = false;
            _connection.Ask(() => new Track(_connection.FollowerHandle, On: false), answer =>
            {
                if (answer.Status == AisStatus.Ok)
                    Subscribe();
                else
                    _connection.Break();
            });
        }
    }

    private void BeginRound()
    {
        _state.Verify();
        if (_isInRound || _state.BeginRound() is not { } round)
            return;
        _isInRound = true;
        _state.Verify();
        if (round.Lists)
            List(round, cursor: 0);
        else
            Read(new(round.Wanted.Keys));
    }

    private void List(FollowerRound round, uint cursor) =>
        _connection.Insist(() => new LoadLocal(_connection.FollowerHandle, cursor, _state.Applied), result =>
        {
            var page = new LoadedPage(((Data)result!).Buffers[0]);
            foreach (var (id, facts, _, data) in page.Sections())
            {
                if (_state.OnListed(id, new(facts.Sequence, facts.Size), data is not null))
                    Copy[id] = Judged(id, new(facts, data!.Value));
            }

            if (page.Next != 0)
            {
                List(round, page.Next);
                return;
            }

            _state.EndListing();
            Read(new(round.Wanted.Keys));
        });

    /// <summary>Small batches let updates, failovers and moves come between the reads of one round.</summary>
    private void Read(Queue<SectionId> wanted)
    {
        if (wanted.Count == 0)
        {
            EndRound();
            return;
        }

        var count = Math.Min(wanted.Count, 1 + _world.Random.Below(4));
        ReadElement[] batch = [.. Enumerable.Range(0, count).Select(_ => new ReadElement(wanted.Dequeue(), 0, ReadElement.Whole))];
        _connection.Insist(() => new LookupLocal(_connection.FollowerHandle, batch), result =>
        {
            var found = FoundSection.AllOf([.. ((Data)result!).Buffers.Take(1 + count)]);
            foreach (var (element, section) in batch.Zip(found))
                OnRead(element.Id, section);
            Read(wanted);
        });
    }

    private void OnRead(SectionId id, FoundSection section)
    {
        if (section.Facts == SectionFacts.Absent)
        {
            if (_state.OnRead(id, null))
                Copy.Remove(id);
            return;
        }

        var value = Judged(id, section);
        if (_state.OnRead(id, section.Facts.Sequence))
            Copy[id] = value;
    }

    private long Judged(SectionId id, FoundSection section)
    {
        var value = BinaryPrimitives.ReadInt64LittleEndian(section.Data.Span);
        _judge.OnFollowerRead(id, section.Facts.Sequence, value);
        return value;
    }

    private void EndRound()
    {
        _state.EndRound();
        _isInRound = false;
        Followed(_state.Applied);
        TellWaiters();
        BeginRound();
    }

    private void TellWaiters()
    {
        var due = _waiters.FindAll(waiter => waiter.Position <= _state.Applied);
        _waiters.RemoveAll(due.Contains);
        due.ForEach(waiter => waiter.Reached());
    }
}
