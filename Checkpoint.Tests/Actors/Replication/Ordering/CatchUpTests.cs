using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>A third host joins behind a slow link, while the first one orders an update every 5 ms and never pauses.</summary>
public sealed class CatchUpTests
{
    private const int Newcomer = 2;

    private static readonly CreationAttributes Synchronous = new(CreationFlags.WriteAllReplicas, 1 << 20, 0, 64, 1 << 20, 64);
    private static readonly SectionId Section = new("s");

    private readonly MachinePump _pump = new(3, members: 2);
    private readonly Queue<(long At, HostMessage Message)> _onTheirWay = new();
    private readonly Dictionary<ulong, long> _asked = [];
    private readonly IncarnationId _checkpoint;
    private long _longestWait;
    private long _delay;
    private bool _losesUpdates;
    private int _written;
    private int _size = sizeof(int);

    public CatchUpTests()
    {
        _checkpoint = _pump.Create(0, Synchronous);
        _pump.Change(0, _checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[1]));
        _pump.Loses = Delays;
        _pump.Replied = (_, reply) =>
        {
            if (!_asked.Remove(reply.Number, out var since))
                return;
            Assert.Equal(AisStatus.Ok, reply.Status);
            _longestWait = Math.Max(_longestWait, _pump.Now - since);
        };
    }

    private ReplicaStage? Stage => _pump.Machines[Newcomer].Replicas.Find(_checkpoint)?.Stage;

    [Fact(DisplayName = "A newcomer that is always a little behind becomes full while the writes go on")]
    public void Close_behind()
    {
        Join(delayMilliseconds: 40);

        Write(() => Stage == ReplicaStage.Full, milliseconds: 1_000);

        Assert.Equal(ReplicaStage.Full, Stage);
        AssertHasAll();
        Assert.InRange(_longestWait, 0, MachinePump.Options.NewcomerLagMax);
    }

    [Fact(DisplayName = "No write waits for a newcomer that is far behind; it becomes full when its link is quicker")]
    public void Far_behind()
    {
        Join(delayMilliseconds: 400);

        Write(() => false, milliseconds: 5_000);
        Assert.Equal((ReplicaStage.Filling, 0), (Stage, _longestWait));

        _delay = 40 * AisTime.NanosecondsPerMillisecond;
        Write(() => Stage == ReplicaStage.Full, milliseconds: 3_000);
        Assert.Equal(ReplicaStage.Full, Stage);
        AssertHasAll();
    }

    [Fact(DisplayName = "No write waits for a newcomer whose laps are short while it lacks many bytes")]
    public void Behind_by_bytes()
    {
        Join(delayMilliseconds: 40);
        Write(() => _pump.Machines[Newcomer].Replicas.Find(_checkpoint)?.Table is not null, milliseconds: 1_000);

        _size = 512 * 1024;
        Write(Counts, milliseconds: 300);

        Assert.False(Counts());
        AssertHasAll();
    }

    [Fact(DisplayName = "What a newcomer lacks when it begins to count is sent again when it is lost; until then the status does not list its copy")]
    public void Lost_when_it_counts()
    {
        Join(delayMilliseconds: 40);
        Write(Counts, milliseconds: 1_000);
        Assert.Equal((true, ReplicaStage.Filling), (Counts(), Stage));
        Assert.Equal(_pump.Hosts[..Newcomer], _pump.Status(0, _checkpoint).ReplicaHosts);

        _onTheirWay.Clear();
        _losesUpdates = true;
        Write(() => false, milliseconds: 100);
        _losesUpdates = false;

        AssertHasAll();
        Assert.Equal(_pump.Hosts, _pump.Status(0, _checkpoint).ReplicaHosts);
    }

    private bool Counts() => _pump.Machines[0].Replicas.Find(_checkpoint)!.FullHosts.Contains(_pump.Hosts[Newcomer]);

    /// <summary>Updates are under way before the newcomer's copy stands.</summary>
    private void Join(long delayMilliseconds)
    {
        _delay = delayMilliseconds * AisTime.NanosecondsPerMillisecond;
        _pump.Announce(_pump.Hosts);
        for (var rounds = 0; rounds < 400 && _onTheirWay.Count == 0; rounds++)
            Pass();
        Assert.NotEmpty(_onTheirWay);
    }

    private bool Delays(int to, HostMessage message)
    {
        if (to != Newcomer || message is not (HostMessage.Append or HostMessage.FillStart or HostMessage.FillPiece))
            return false;
        if (!_losesUpdates)
            _onTheirWay.Enqueue((_pump.Now + _delay, message));
        return true;
    }

    private void Write(Func<bool> until, int milliseconds)
    {
        for (var left = milliseconds; left > 0 && !until(); left -= 5)
        {
            var data = new byte[_size];
            BitConverter.TryWriteBytes(data, ++_written);
            var (number, op) = (_pump.NextNumber(), new ContentOp.Overwrite(Section, data));
            _asked[number] = _pump.Now;
            _pump.Step(0, new MachineInput.Local(
                new Change(number, _checkpoint, new SessionId(new Guid(9, 0, 0, new byte[8])), 7, op, _pump.Now + (30 * AisTime.NanosecondsPerSecond)), _pump));
            Pass();
        }
    }

    private void Pass()
    {
        _pump.Pass(TimeSpan.FromMilliseconds(5));
        while (_onTheirWay.TryPeek(out var next) && next.At <= _pump.Now)
            _pump.Step(Newcomer, new MachineInput.FromHost(_pump.Hosts[0], _onTheirWay.Dequeue().Message));
    }

    /// <summary>After the writes have ended every one is answered, and the newcomer has the last.</summary>
    private void AssertHasAll()
    {
        for (var rounds = 0; rounds < 400; rounds++)
            Pass();
        Assert.Empty(_asked);
        Assert.Equal((ReplicaStage.Full, _pump.Machines[0].Replicas.Find(_checkpoint)!.Mark), (Stage, _pump.Machines[Newcomer].Replicas.Find(_checkpoint)!.Mark));
        Assert.Equal(_written, BitConverter.ToInt32(_pump.Read(Newcomer, _checkpoint, new ReadElement(Section, 0, ReadElement.Whole)).Data()[0].Span));
    }
}
