using System.Buffers.Binary;
using Checkpoint.Client.Following;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Simulation.Leaders;

/// <summary>
/// One leader's work: the barrier, the catch-up, and then writes through the client's <see cref="LeaderWrites"/>. It never looks at its
/// lease, so only a failed write stops it.
/// </summary>
internal sealed class SimTerm(SimWorld world, SimConnection connection, SimFollower follower, LeaderJudge judge, SimClaim claim, Term term)
{
    private readonly LeaderWrites _writes = new();

    /// <summary>What the leader believes the checkpoint to have; null until its work begins.</summary>
    private Dictionary<SectionId, long>? _believed;

    public bool IsOver { get; private set; }

    public void Begin()
    {
        judge.OnElected(term);
        follower.Followed = OnFollowed;
        SendBarrier();
    }

    /// <summary>It writes no more. What it has sent may still arrive.</summary>
    public void End()
    {
        IsOver = true;
        claim.End();
    }

    /// <summary>Each write also sets <see cref="LeaderJudge.Marker"/> to its number, by which the judge knows it.</summary>
    public void Write()
    {
        if (_believed is null || IsOver)
            return;
        judge.OnLeaderRead(term, View(), _believed);
        var number = judge.NextWrite;
        var id = world.Random.Pick(LeaderJudge.Sections);
        var deletes = _believed.ContainsKey(id) && world.Random.Chance(0.3);
        ReadOnlyMemory<byte>? data = BitConverter.GetBytes(number);
        _believed[LeaderJudge.Marker] = number;
        if (deletes)
            _believed.Remove(id);
        else
            _believed[id] = number;
        judge.OnWritten(term, _believed);
        _writes.Add([new(id, deletes ? null : data), new(LeaderJudge.Marker, data)]);
        Send();
    }

    private static long ValueOf(ReadOnlyMemory<byte> data) => BinaryPrimitives.ReadInt64LittleEndian(data.Span);

    private static ContentOp ChangeOf(SectionWrite write) =>
        write.Data is { } data ? new ContentOp.Set(write.Id, data, AisTime.End) : new ContentOp.DeleteSection(write.Id);

    private void SendBarrier() => Commit(new ContentOp.Transaction([], []), answer =>
    {
        if (answer.Status == AisStatus.Ok)
            OnBarrier();
        else if (answer.Status == AisStatus.Access)
            End();
        else
            connection.Later(SendBarrier);
    });

    private void OnBarrier()
    {
        if (judge.IsSynchronous)
            judge.OnMayRead(term);
        follower.CatchUp(() =>
        {
            judge.OnMayRead(term);
            judge.OnWorkBegun(term, follower.Copy);
            _believed = new(follower.Copy);
        });
    }

    private Dictionary<SectionId, long> View()
    {
        Dictionary<SectionId, long> view = new(follower.Copy);
        foreach (var write in _writes.Newest)
        {
            if (write.Data is { } data)
                view[write.Id] = ValueOf(data);
            else
                view.Remove(write.Id);
        }

        return view;
    }

    private void Send()
    {
        var batch = _writes.Send();
        _writes.Verify();
        if (batch is not null)
            Send(batch);
    }

    private void OnFollowed(long position)
    {
        _writes.OnFollowed(position);
        _writes.Verify();
    }

    private void Send(WriteBatch batch)
    {
        var number = ValueOf(batch.Writes[LeaderJudge.Marker].Data!.Value);
        judge.OnSent(number);
        Commit(new ContentOp.Transaction([], [.. batch.Writes.Values.Select(ChangeOf)]), answer =>
        {
            if (answer.Body is Committed committed)
                OnAcknowledged(number, committed.Position);
            else if (answer.Status == AisStatus.TryAgain)
                connection.Later(() => Send(batch));
            else
                End();
        });
    }

    private void OnAcknowledged(long number, long position)
    {
        judge.OnAcknowledged(number, position);
        _writes.OnAcknowledged(position);
        _writes.OnFollowed(follower.Applied);
        Send();
    }

    private void Commit(ContentOp op, Action<Answer> answered)
    {
        if (IsOver)
            return;
        connection.Ask(() => new Commit(connection.WriterHandle, op, term), answer =>
        {
            if (answer.Status == AisStatus.Access)
                judge.OnRefused(term, answer.Reason!, claim.MustHold);
            answered(answer);
        });
    }
}
