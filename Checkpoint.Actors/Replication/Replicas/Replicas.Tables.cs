using System.Runtime.ExceptionServices;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Map;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>How a replica comes to its table, and how it is left without one.</content>
internal sealed partial class Replicas
{
    /// <summary>A table comes into being; where it cannot, the replica is set aside.</summary>
    public void Hold(Replica replica, Func<MapShare?, SectionTable> make)
    {
        MapShare? share = null;
        try
        {
            share = Share(replica.State);
            replica.Hold(make(share));
        }
        catch (Exception e) when (e is not BrokenOrderException)
        {
            share?.Release();
            SetAside(replica, replica.Mark, SetAsideText.Of(e));
        }
    }

    /// <summary>The table of a newcomer comes into being in slices, and is shown to the map; where it cannot, the replica is set aside.</summary>
    /// <param name="done">Called in either case, unless the copy is thrown away meanwhile.</param>
    public void Make(Replica replica, TableBuilder builder, Action done)
    {
        MapShare? share = null;
        Attempt(() =>
        {
            share = Share(replica.State);
            var maker = builder.Begin(share);
            context.Jobs.Begin(replica.Job = new FillJob(replica, maker, context.Options.BatchMax, failure =>
            {
                Attempt(() => Hold(replica, maker, failure));
                done();
            }));
        });
        if (replica.IsSetAside)
            done();

        void Attempt(Action work)
        {
            try
            {
                work();
            }
            catch (Exception e) when (e is not BrokenOrderException)
            {
                share?.Release();
                SetAside(replica, replica.Mark, SetAsideText.Of(e));
            }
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
        replica.SetAside(sequence);
        Stopped(replica);
        context.Log(
            MachineOutput.LogLevel.Error, $"{replica.Name}, incarnation {replica.Id}, is set aside here at update {replica.SetAsideAt}: {why}");
        context.Out(new MachineOutput.Map(new SectionMapProtocol.Dropped(replica.Id)));
        foreach (var tracker in replica.Trackers)
            context.Out(new MachineOutput.Push(tracker, new ReplicaAgentProtocol.Gone(replica.Id)));
        replica.Trackers.Clear();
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

    public MapShare? Share(IncarnationState state) => map is null ? null : new MapShare(map, state.Incarnation, state.Attributes);

    /// <summary>Makes a small table from its only piece, and shows it to the map.</summary>
    private void MakeAtOnce(Replica replica, ReadOnlyMemory<byte> piece) => Hold(replica, share =>
    {
        context.Options.ContentFault?.Invoke(ContentStep.Fill, replica.Name, null);
        var builder = new TableBuilder(replica.State.Attributes, replica.Mark);
        builder.Take(piece);
        var maker = builder.Begin(share);
        maker.Step(int.MaxValue);
        ShowAll(replica, maker.Pages);
        return maker.Table;
    });

    private void Hold(Replica replica, TableMaker maker, Exception? failure)
    {
        if (failure is not null)
            ExceptionDispatchInfo.Throw(failure);
        replica.Hold(maker.Table);
        ShowAll(replica, maker.Pages);
    }

    /// <summary>
    /// Gives the whole table to the map. What a fill that was thrown away had left there goes first, since it may have pages that are
    /// deleted by now; without any the Dropped does nothing.
    /// </summary>
    private void ShowAll(Replica replica, IReadOnlyList<SectionMapProtocol.PageChange> pages)
    {
        context.Out(new MachineOutput.Map(new SectionMapProtocol.Dropped(replica.Id)));
        if (pages.Count > 0)
            context.Out(new MachineOutput.Map(
                new SectionMapProtocol.PagesChanged(replica.Id, replica.State.Attributes, replica.Table?.Sequence ?? replica.Mark, pages)));
    }
}
