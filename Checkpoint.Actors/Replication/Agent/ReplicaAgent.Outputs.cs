using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>What the machine wants done.</content>
internal sealed partial class ReplicaAgent
{
    /// <summary>Messages that wait for the map.</summary>
    private const int ToMapMax = 256;

    private const long MapInterval = 50 * AisTime.NanosecondsPerMillisecond;

    private Handled CarryOut(MachineOutput output) => output switch
    {
        MachineOutput.Send send => DoSend(send),
        MachineOutput.Reply { Message: ReplicaAgentProtocol.AgentStatus status } reply => DoStatusReply(status, reply),
        MachineOutput.Reply { Message: ReplicaAgentProtocol.AgentFigures figures } reply => DoFiguresReply(figures, reply),
        MachineOutput.Reply reply => DoReply(reply),
        MachineOutput.Push push => DoPush(push),
        MachineOutput.Continue next => DoContinue(next),
        MachineOutput.Map map => DoMap(map),
        MachineOutput.AppendRedo append => DoAppendRedo(append),
        MachineOutput.Publish publish => DoPublish(publish),
        MachineOutput.Adopted adopted => DoAdopted(adopted),
        MachineOutput.ReadViews => DoReadViews(),
        MachineOutput.AppendView append => DoAppendView(append),
        MachineOutput.Probe probe => Probe(probe.Host),
        MachineOutput.Log line => DoLog(line),
    };

    private Handled DoSend(MachineOutput.Send send)
    {
        Send(send.To, send.Message);
        return Handled.Yes;
    }

    private Handled DoStatusReply(ReplicaAgentProtocol.AgentStatus status, MachineOutput.Reply reply)
    {
        ((IActorRef)reply.Caller).Tell(status with { Links = [.. status.Links.Select(_links.Describe)] }, Self);
        return Handled.Yes;
    }

    private Handled DoFiguresReply(ReplicaAgentProtocol.AgentFigures figures, MachineOutput.Reply reply)
    {
        ((IActorRef)reply.Caller).Tell(figures with { Links = [.. figures.Links.Select(_links.Describe)] }, Self);
        return Handled.Yes;
    }

    private Handled DoReply(MachineOutput.Reply reply)
    {
        ((IActorRef)reply.Caller).Tell(reply.Message, Self);
        return Handled.Yes;
    }

    private Handled DoPush(MachineOutput.Push push)
    {
        ((IActorRef)push.Caller).Tell(push.Message, Self);
        return Handled.Yes;
    }

    private Handled DoContinue(MachineOutput.Continue next)
    {
        Self.Tell(new GoOn(next.GivesWay)); // Behind the heartbeats and all else that is in the mailbox.
        return Handled.Yes;
    }

    private Handled DoMap(MachineOutput.Map map)
    {
        _toMap.Add(map.Message);
        if (_toMap.Count >= ToMapMax || map.Message is SectionMapProtocol.Save)
            TellMap(_clock.GetTimestamp());
        return Handled.Yes;
    }

    private Handled DoAppendRedo(MachineOutput.AppendRedo append)
    {
        _redo ??= new RedoThread(MapExtension.Get(Context.System).Store!.Redo!, Self, _options.BusyPoll);
        _redo.Append(append.Batch);
        return Handled.Yes;
    }

    private Handled DoPublish(MachineOutput.Publish publish)
    {
        Context.System.EventStream.Publish(publish.Event);
        return Handled.Yes;
    }

    private Handled DoAdopted(MachineOutput.Adopted adopted)
    {
        _links.BelongTo(adopted.View);
        Context.System.EventStream.Publish(new ViewAdopted(adopted.View));
        return Handled.Yes;
    }

    private Handled DoReadViews()
    {
        _neighbours.Views.Tell(ViewJournalProtocol.Read.Instance, Self);
        return Handled.Yes;
    }

    private Handled DoAppendView(MachineOutput.AppendView append)
    {
        var row = new ViewRow(append.Row.Number, ViewCodec.Encode(append.Row));
        _neighbours.Views.Tell(new ViewJournalProtocol.Append(row) { After = append.After }, Self);
        return Handled.Yes;
    }

    private Handled DoLog(MachineOutput.Log line)
    {
        _log.Log(LevelOf(line.Level), null, line.Text);
        return Handled.Yes;
    }

    private void OnGoOn(GoOn next)
    {
        if (!_pace.GoesOn(next.GivesWay))
        {
            _ticks!.BeatIn(_options.Tick);
            return;
        }

        var began = _clock.GetTimestamp();
        Step(MachineInput.Continue.Instance);
        _pace.Took(_clock.GetTimestamp() - began);
    }

    /// <summary>Many at a time: nobody waits for the map but with a write batch, and its thread would wake up for each update on every host.</summary>
    private void TellMap(long now)
    {
        _toldMapAt = now;
        if (_toMap.Count > 0)
            _neighbours.Map.Tell(new SectionMapProtocol.Batch([.. _toMap]), Self);
        _toMap.Clear();
    }

    private void Send(HostId to, HostMessage message)
    {
        var lost = _links.Lost;
        _links.Send(to, message, _clock.GetTimestamp());
        if (!TellUnencoded(message.GetType().Name) && _links.Lost != lost && _links.Lost is 1 or 100 or 10_000)
            _log.Warning(
                "The link to {0} did not take a {1}: it is too big, or too much waits for that host ({2} so far)", to, message.GetType().Name, _links.Lost);
    }

    private bool TellUnencoded(string what)
    {
        if (_links.Unencoded is not { } e)
            return false;
        _log.Warning("A {0} message for another host could not be encoded, and was dropped: {1}", what, SetAsideText.Of(e));
        return true;
    }

    private Handled Probe(HostId host)
    {
        if (!_probing.Add(host))
            return Handled.Yes;
        var self = Self;
        KernelProbe.Ask(host, _options.ProbeTimeout, _clock, outcome => self.Tell(new Probed(host, outcome), ActorRefs.NoSender));
        return Handled.Yes;
    }

    private static Akka.Event.LogLevel LevelOf(MachineOutput.LogLevel level) => level switch
    {
        MachineOutput.LogLevel.Debug => Akka.Event.LogLevel.DebugLevel,
        MachineOutput.LogLevel.Info => Akka.Event.LogLevel.InfoLevel,
        MachineOutput.LogLevel.Warning => Akka.Event.LogLevel.WarningLevel,
        _ => Akka.Event.LogLevel.ErrorLevel,
    };
}
