using Checkpoint.Protocol;
using Checkpoint.Simulation.Standbys;
using static Checkpoint.Protocol.SessionProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Leaders;

/// <summary>
/// A .NET client with two handles of one checkpoint, one to follow and one to write. It moves to any host when its session ends.
/// </summary>
internal sealed class SimConnection(SimWorld world, IncarnationState checkpoint) : ISessionClient
{
    private const long Budget = 1500 * Millisecond;
    private const long Pause = 20 * Millisecond;

    private readonly Dictionary<ulong, Action<Answer>> _asked = [];
    private readonly List<ulong> _handles = [];
    private StandbySession? _session;
    private ulong _lastRequest;

    public IncarnationState Opens => checkpoint;

    /// <summary>Gets each change and gap.</summary>
    public Action<IMessage> Pushed { get; set; } = _ => { };

    /// <summary>Called when a new session has both handles.</summary>
    public Action Attached { get; set; } = () => { };

    public ulong FollowerHandle => _handles[0];

    public ulong WriterHandle => _handles[1];

    private bool IsAttached => _handles.Count == 2;

    public void Connect()
    {
        if (!world.IsFaulty)
            return;
        if (world.Alive.Where(host => host is { IsLeftOut: false, IsRetired: false }).ToArray() is not { Length: > 0 } hosts)
        {
            world.At(Pause, Connect);
            return;
        }

        _session = new StandbySession(world, world.Random.Pick(hosts), this);
        Attach();
    }

    public void Break() => _session?.Break();

    public void Stall(long time) => _session?.Stall(time);

    /// <summary>Asks once, in the present session. The end of that session answers TIMEOUT.</summary>
    public void Ask(Func<Command> command, Action<Answer> answered)
    {
        if (IsAttached)
            Send(command(), answered);
        else
            answered(new(0, AisStatus.TryAgain));
    }

    /// <summary>Asks again, in any session, until the answer is Ok.</summary>
    public void Insist(Func<Command> command, Action<Result?> answered) => Ask(command, answer =>
    {
        if (answer.Status == AisStatus.Ok)
            answered(answer.Body);
        else
            Later(() => Insist(command, answered));
    });

    public void Later(Action retry)
    {
        if (world.IsFaulty)
            world.At(Pause, retry);
    }

    public void OnMessage(IMessage message)
    {
        if (message is Answer answer)
        {
            _asked.Remove(answer.Id, out var answered);
            answered!(answer);
        }
        else if (message is Gap { Position: long.MaxValue })
        {
            Break();
        }
        else
        {
            _session!.ToHost(new ChangeCredit(FollowerHandle, 1));
            Pushed(message);
        }
    }

    public void OnLost()
    {
        var open = _asked.OrderBy(request => request.Key).ToList();
        _session = null;
        _handles.Clear();
        _asked.Clear();
        open.ForEach(request => request.Value(new(request.Key, AisStatus.Timeout)));
        Later(Connect);
    }

    private void Attach() => Send(new Attach(checkpoint.Name, checkpoint.Incarnation, OpenFlags.Read | OpenFlags.Write), answer =>
    {
        if (answer.Body is not Opened opened)
        {
            Break();
            return;
        }

        _handles.Add(opened.Handle);
        if (IsAttached)
            Attached();
        else
            Attach();
    });

    private void Send(Command command, Action<Answer> answered)
    {
        _asked.Add(++_lastRequest, answered);
        _session!.ToHost(new Request(_lastRequest, Budget, command));
    }
}
