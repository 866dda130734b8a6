using Checkpoint.Actors.Content;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>How a replica comes to its table, and how it is left without one.</content>
internal sealed partial class Replicas
{
    /// <summary>Where the tables are.</summary>
    public ContentMemory Memory => memory;

    /// <summary>A table comes into being; where it cannot, the replica is set aside.</summary>
    public void Hold(Replica replica, Func<SectionTable> make)
    {
        replica.Writes = replica.Writes with { KnownSince = context.Wall };
        try
        {
            replica.Hold(make());
        }
        catch (Exception e) when (e is not BrokenOrderException)
        {
            SetAside(replica, replica.Mark, SetAsideText.Of(e));
        }
    }

    /// <summary>A newcomer's table is whole: the map gets all its parts.</summary>
    public void HoldFilled(Replica replica, Func<SectionTable> make)
    {
        Hold(replica, make);
        NoteForMap(replica);
    }

    /// <summary>This host's copy on disk becomes a full replica that goes on from <paramref name="sequence"/>.</summary>
    /// <param name="table">Null for an empty one.</param>
    public void Restore(Replica replica, SectionTable? table, long sequence)
    {
        Empty(replica);
        table ??= new SectionTable(replica.State.Attributes, replica.State.CreationTime, memory);
        table.ContinueAt(sequence);
        replica.Log.Reset(sequence);
        replica.Stage = ReplicaStage.Full;
        replica.Hold(table);
        replica.Writes = new(KnownSince: context.Wall, 0, default);
        SaverOf(replica)?.OnChanged(replica);
        _isStale = true;
    }

    /// <summary>Throws away a partial copy, and what the map has of it.</summary>
    public void Empty(Replica replica)
    {
        if (replica.Table is not null)
            TakeFromMap(replica);
        EndTracking(replica); // A state transfer tells no changes, so the trackers would have a gap that nobody reports.
        replica.Empty();
    }

    /// <summary>The host has stopped.</summary>
    public void ReleaseTables()
    {
        foreach (var replica in _all.Values)
        {
            replica.Orderer = null;
            replica.Table?.Release();
            replica.Fill?.GiveUp();
        }
    }

    /// <summary>
    /// The content of this copy cannot be used any more; log, control state, hand-over and deletion go on. Every host decides it for itself, so
    /// that one that fails alone takes nothing from the others.
    /// </summary>
    /// <param name="sequence">The update that could not be taken in or applied.</param>
    public void SetAside(Replica replica, long sequence, string why)
    {
        if (replica.IsSetAside)
            return;
        replica.SetAside(sequence, memory);
        Stopped(replica);
        context.Log(
            MachineOutput.LogLevel.Error, $"{replica.Name}, incarnation {replica.Id}, is quarantined here at update {replica.SetAsideAt}: {why}");
        TakeFromMap(replica);
        EndTracking(replica);
        if (replica.Orderer is not null)
            Busy.Add(replica);
    }

    /// <summary>One call could not be worked on, and nothing has changed of it: it is answered LIBRARY.</summary>
    /// <returns>The reason to answer with.</returns>
    public string CallFailed(Replica replica, string what, Exception e)
    {
        var text = $"{what} of {replica.Name} failed: {SetAsideText.Of(e)}";
        if (!replica.HasFailedCall)
            context.Log(MachineOutput.LogLevel.Error, $"{text} (incarnation {replica.Id}; later ones are not logged)");
        replica.HasFailedCall = true;
        return text;
    }

    private void EndTracking(Replica replica)
    {
        if (!replica.IsTracked)
            return;
        foreach (var tracker in replica.Trackers.Keys)
            context.Out(new MachineOutput.Push(tracker, new ReplicaAgentProtocol.Gone(replica.Id)));
        replica.Trackers.Clear();
    }

    private void TellOfUnlink(Replica replica)
    {
        if (!replica.IsTracked)
            return;
        foreach (var (tracker, _) in replica.Trackers.Where(entry => entry.Value.FollowsName))
            context.Out(new MachineOutput.Push(tracker, new ReplicaAgentProtocol.Gone(replica.Id) { IsUnlinked = true }));
    }

    /// <summary>Makes a small table from its only piece.</summary>
    private void MakeAtOnce(Replica replica, ReadOnlyMemory<byte> piece) => HoldFilled(replica, () =>
    {
        context.Options.ContentFault?.Invoke(ContentStep.Fill, replica.Name, null);
        var builder = new TableBuilder(replica.State.Attributes, replica.Mark, memory);
        try
        {
            builder.Take(piece);
            return builder.Build();
        }
        catch
        {
            builder.Release();
            throw;
        }
    });
}
