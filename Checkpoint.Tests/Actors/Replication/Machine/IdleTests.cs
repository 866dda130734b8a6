using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>What idle replicas cost, and the notes of passivated entities.</summary>
public sealed class IdleTests
{
    private const long Second = AisTime.NanosecondsPerSecond;

    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 0, 0, 4, 1024, 16);

    [Fact(DisplayName = "A failover names no idle checkpoint in any message, makes none active, and keeps the count of bytes")]
    public void Failover()
    {
        var pump = new MachinePump(3);
        for (var number = 0; number < 100; number++)
            pump.Change(0, pump.Create(0, Attributes, $"safCkpt={number}"), new ContentOp.CreateSection("a", AisTime.End, new byte[10]));
        pump.Pass(TimeSpan.FromMilliseconds(200));
        var bytes = pump.Machines[1].Status().BytesUsed;
        pump.Pass(TimeSpan.FromSeconds(2));
        List<HostMessage> sent = [];
        pump.Stepping = (_, input) => sent.AddRange(input is MachineInput.FromHost from ? [from.Message] : []);

        pump.CutOff.Add(0);
        pump.Pass(TimeSpan.FromSeconds(2));

        Assert.All(sent, message => Assert.True(message is HostMessage.Beat or HostMessage.BeatAck or HostMessage.Health || StartsView(message), $"{message}"));
        Assert.All(sent.OfType<HostMessage.Start>(), start => Assert.Equal((0, 0, 0), (start.Items.Count, start.Idle.Count, start.States.Count)));
        Assert.All(sent.OfType<HostMessage.Logs>(), logs => Assert.Equal((0, 0), (logs.Summaries.Count, logs.Idle.Count)));
        Assert.Equal(100, pump.Machines[1].Status().Ordered.Values.Sum());
        Assert.Empty(pump.Machines[1].Replicas.Active);
        Assert.Equal(bytes, pump.Machines[1].Status().BytesUsed);

        static bool StartsView(HostMessage message) => message is HostMessage.Row or HostMessage.Recover or HostMessage.Logs or HostMessage.Start;
    }

    [Fact(DisplayName = "A checkpoint that is active on one host alone is taken out of every digest, and the others are still not listed")]
    public void Active_on_one_host()
    {
        var pump = new MachinePump(3);
        var ids = Enumerable.Range(0, 10).Select(number => pump.Create(0, Attributes, $"safCkpt={number}")).ToList();
        pump.Pass(TimeSpan.FromSeconds(2));
        List<HostMessage.Start> starts = [];
        pump.Stepping = (_, input) =>
        {
            pump.Machines[2].Replicas.Find(ids[0]);
            starts.AddRange(input is MachineInput.FromHost { Message: HostMessage.Start start } ? [start] : []);
        };

        pump.CutOff.Add(0);
        pump.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal((ids[0], 0), (Assert.Single(starts[0].Items).State.Incarnation, starts[0].Idle.Count));
        Assert.Equal(10, pump.Machines[2].Status().Ordered.Values.Sum());
    }

    [Fact(DisplayName = "Only the entity that removed the last note may leave the next one")]
    public void Late_note()
    {
        var pump = new MachinePump(2);
        var id = pump.Create(0, Attributes);

        Assert.Equal(AisStatus.Ok, SetNote(pump, id, 5, null));
        Assert.Equal(AisStatus.BadOperation, SetNote(pump, id, 1, new(AisTime.End, [])));
        Assert.Null(NoteAt(pump, 1));
        Assert.Equal(AisStatus.Ok, SetNote(pump, id, 5, new(AisTime.End, [])));
        Assert.Equal(5, NoteAt(pump, 1)!.Term);
    }

    [Fact(DisplayName = "A host that joins gets a note with the time that is left of it")]
    public void Note_of_a_newcomer()
    {
        var pump = new MachinePump(2, members: 1);
        var id = pump.Create(0, Attributes);
        pump.Ask<Done>(0, (number, deadline) => new Control(number, id, new ControlBody.SetNote(1, new(60 * Second, [])), deadline));
        pump.Pass(TimeSpan.FromSeconds(5));

        pump.Join(pump.Hosts);

        Assert.Equal(NoteAt(pump, 0)!.WakeAt, NoteAt(pump, 1)!.WakeAt);
    }

    [Fact(DisplayName = "The waker hears of entities without a note, of retentions that end soon and of lost openers, and of no others")]
    public void Wake_ups()
    {
        var pump = new MachinePump(3);
        pump.Create(0, Attributes, "running");
        SetNote(pump, pump.Create(0, Attributes, "soon"), 1, new(30 * Second, []));
        SetNote(pump, pump.Create(0, Attributes, "late"), 1, new(3_600 * Second, []));
        SetNote(pump, pump.Create(0, Attributes, "open"), 1, new(AisTime.End, [new(pump.Hosts[1], default, 1, OpenFlags.Read)]));
        SetNote(pump, pump.Create(0, Attributes, "lost"), 1, new(AisTime.End, [new(pump.Hosts[2], default, 1, OpenFlags.Read)]));
        pump.CutOff.Add(2);
        pump.Pass(TimeSpan.FromSeconds(2));

        var due = pump.Ask<WakeUps>(0, (number, _) => new GetWakeUps(number, pump.Now + (60 * Second))).Due;

        Assert.Equal([("running", false), ("soon", false), ("lost", true)], due.Select(wakeUp => (wakeUp.Name.ToString(), wakeUp.HasLostOpeners)));
    }

    [Fact(DisplayName = "A host is taken into the view only when its shard runs")]
    public void Shard_first()
    {
        var pump = new MachinePump(2, members: 1, optionsOf: host => MachinePump.Options with { AwaitsShard = host == 1 });

        pump.Join(pump.Hosts);
        Assert.Single(pump.Newest!.Hosts);
        pump.Step(1, MachineInput.ShardStarted.Instance);
        pump.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(2, pump.Newest!.Hosts.Length);
    }

    private static AisStatus SetNote(MachinePump pump, IncarnationId id, long term, EntityNote? note) =>
        pump.Ask<Done>(1, (number, deadline) => new Control(number, id, new ControlBody.SetNote(term, note), deadline)).Status;

    private static HeldNote? NoteAt(MachinePump pump, int host) => pump.Ask<Live>(host, (number, _) => new GetLive(number, "safCkpt=a")).Held.Single().Note;
}
