using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// A program on another machine, with its relay if it has one. It writes rising numbers, one call at a time, and moves to another host
/// when its connection stalls or breaks. The first few also compete for a leadership. It never ends.
/// </summary>
internal sealed class SimRemoteClient(SimWorld world, int index)
{
    private const int Candidates = 3;

    private static readonly SectionId Claim = new("leader");

    private readonly List<ulong> _handles = [];
    private SimRemoteSession? _session;
    private (Command Command, int Checkpoint, long At)? _call;
    private ulong? _fence;
    private int _number;

    public int Index => index;

    public bool IsRelayed => index < Candidates || index % 2 == 0;

    /// <summary>The run of its relay if that is a member, and otherwise 0.</summary>
    public ulong MemberRun => world.Remotes.Members is not null && (index is 2 or 4) ? (ulong)index : 0;

    /// <summary>For each checkpoint, the last write that was acknowledged.</summary>
    public int[] Acknowledged { get; } = new int[2];

    /// <summary>It believes in its lease whatever becomes of the connection, as it would behind a paused relay.</summary>
    public long LeadsUntil { get; private set; }

    public void Run()
    {
        if (!world.IsFaulty)
        {
            _session?.Break();
            return;
        }

        world.At(world.Random.Between(10, 60) * Millisecond, Run);
        if (_session is null)
        {
            if (world.Alive.Where(host => host.Runs && host.Gate.HasLease).ToArray() is [_, ..] hosts)
                _session = new(world, world.Random.Pick(hosts), this);
            return;
        }

        if (world.Random.Chance(0.02))
            _session.Stall(world.Random.Between(50, 700) * Millisecond);
        _session.ToHost(_fence is { } key ? new Heartbeat(key, IsAnswer: false) : Heartbeat.OfRelay);
        if (world.Random.Chance(0.01))
            _session.Break();
        else if (_call is null && _fence is null)
            Call(world.Random.Below(2));
        else if (world.Time - (_call?.At ?? _session.OpenedAt) > (index % 2 == 0 ? 80 : 1500) * Millisecond && world.Random.Chance(0.5))
            OnLost(_session);
    }

    public void OnLost(SimRemoteSession session)
    {
        if (session != _session)
            return;
        _fence ??= session.Id.FenceKey; // While one is unconfirmed, no later session has sent an update.
        (_session, _call) = (null, null);
        _handles.Clear();
    }

    public void OnMessage(SimRemoteSession session, IMessage message)
    {
        if (session != _session)
            return;
        if (message is Heartbeat beat && beat.Number == _fence)
            _fence = null;
        if (message is not Answer answer || _call is not var (command, checkpoint, at))
            return;
        _call = null;
        if (answer.Body is Opened opened)
            _handles.Add(opened.Handle);
        else if (answer.Body is SectionOwned { IsAsker: true } owned)
            LeadsUntil = at + owned.Lease;
        else if (command is Change { Op: ContentOp.Set } && answer.Status == AisStatus.Ok)
            (Acknowledged[checkpoint], world.Remotes.Writes) = (_number, world.Remotes.Writes + 1);
    }

    private void Call(int checkpoint)
    {
        byte[] data = [.. BitConverter.GetBytes(index), .. BitConverter.GetBytes(++_number)];
        Command command = world.Remotes.Checkpoints.ElementAtOrDefault(_handles.Count) is { } detached
            ? new Attach(detached.Name, detached.Incarnation, OpenFlags.Read | OpenFlags.Write)
            : (index < Candidates ? world.Random.Below(3) : 0) switch
            {
                1 => new Change(_handles[0], new ContentOp.CreateSection(Claim, AisTime.End, default) { Owner = SectionOwner.Asker }),
                2 => new FindOwner(_handles[0], Claim),
                _ => new Change(_handles[checkpoint], new ContentOp.Set(new($"c{index}"), data, AisTime.End)),
            };
        _call = (command, checkpoint, world.Time);
        _session!.ToHost(new Request((ulong)_number, 800 * Millisecond, command));
    }
}
