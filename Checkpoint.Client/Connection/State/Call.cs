using System.Threading.Tasks.Sources;
using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>One call of the application, from the moment it is made until it has its one answer.</summary>
/// <param name="command">Names the handle by its local number, which outlives sessions.</param>
/// <param name="deadline">Nanoseconds of the connection's clock.</param>
internal sealed class Call(SessionProtocol.Command command, long deadline) : IValueTaskSource<SessionProtocol.Answer>
{
    /// <summary>It stands for the command of an answered call, because it has no data and changes nothing.</summary>
    private static readonly SessionProtocol.Command Spent = new SessionProtocol.GetNodeStatus();

    private ManualResetValueTaskSourceCore<SessionProtocol.Answer> _answered;
    private SessionProtocol.Answer? _answer;
    private TaskCompletionSource<SessionProtocol.Answer>? _blocked;

    /// <summary>Cleared when answered, so that what still refers to the call does not keep its data alive.</summary>
    public SessionProtocol.Command Command { get; private set; } = command;

    /// <summary>
    /// The request's bytes, made on the caller's thread: a copy of 128 MiB on the connection's own would hold up its heartbeats. Empty for
    /// what is small whatever is asked; <see cref="SessionCodec.Stamp"/> finishes them.
    /// </summary>
    public Memory<byte> Unstamped { get; private set; } =
        command is SessionProtocol.Change or SessionProtocol.Read ? SessionCodec.EncodeUnstamped(command) : default;

    public bool IsRead { get; } = command is SessionProtocol.Read;

    /// <summary>It may be asked again when nobody knows what became of it.</summary>
    public bool ChangesNothing { get; } =
        command is SessionProtocol.Read or SessionProtocol.GetStatus or SessionProtocol.ListCheckpoints or SessionProtocol.ShowCheckpoint
            or SessionProtocol.CompareReplicas or SessionProtocol.GetMembers or SessionProtocol.ReadStale or SessionProtocol.GetNodeHosts
            or SessionProtocol.Scan or SessionProtocol.ScanLocal or SessionProtocol.CatchUp;

    /// <summary>The end of a session has the same effect, so the call need not wait for the next one.</summary>
    public bool OnlyReleases => Command is SessionProtocol.Close or SessionProtocol.Track { On: false };

    public long Deadline { get; } = deadline;

    /// <summary>The status that its caller reckons with beside Ok: for metrics and traces it is no error.</summary>
    public AisStatus Expected { get; init; }

    /// <summary>The local handle that the command is about, or 0.</summary>
    public ulong Handle { get; } = (command as SessionProtocol.HandleCommand)?.Handle ?? 0;

    /// <summary>The session that it must be sent in (an iteration dies with its session), or 0 for any.</summary>
    public int Generation { get; init; }

    /// <summary>The session in which it was sent, or 0 as long as it was sent nowhere.</summary>
    public int SentIn { get; set; }

    /// <summary>Its number in that session.</summary>
    public ulong RequestId { get; set; }

    public bool IsAnswered => _answer is not null;

    /// <summary>An answer that comes meanwhile reaches the caller only by <see cref="Release"/>. Set under the connection's lock.</summary>
    public bool IsHeld { get; set; }

    /// <summary>For one caller, who awaits it once.</summary>
    public ValueTask<SessionProtocol.Answer> Answered => new(this, _answered.Version);

    /// <summary>Its caller blocks a thread instead of awaiting <see cref="Answered"/>.</summary>
    public bool IsBlocking => _blocked is not null;

    /// <summary>To be called before the call is submitted. The task is completed under the connection's lock: wait for it, never await it.</summary>
    public Task<SessionProtocol.Answer> ForBlockingCaller() => (_blocked = new()).Task;

    public void Answer(SessionProtocol.Answer answer)
    {
        if (IsAnswered)
            throw new InvalidOperationException($"request {RequestId} has its answer already");
        _answer = answer;
        Command = Spent;
        Unstamped = default;
        if (!IsHeld)
            Release(continuesHere: false);
    }

    /// <summary>Gives the caller its answer.</summary>
    /// <param name="continuesHere">The application's code runs on this thread, for as long as it likes. Only for a thread of the pool that holds no lock.</param>
    public void Release(bool continuesHere)
    {
        if (_blocked is not null)
        {
            _blocked.SetResult(_answer!);
            return;
        }

        _answered.RunContinuationsAsynchronously = !continuesHere;
        _answered.SetResult(_answer!);
    }

    SessionProtocol.Answer IValueTaskSource<SessionProtocol.Answer>.GetResult(short token) => _answered.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<SessionProtocol.Answer>.GetStatus(short token) => _answered.GetStatus(token);

    void IValueTaskSource<SessionProtocol.Answer>.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _answered.OnCompleted(continuation, state, token, flags);
}
