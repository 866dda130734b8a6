using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// Answers one client's reads on the thread that received them, when this host alone decides: no actor, no object for each
/// call. It knows plain success only and answers that as the Session would, byte for byte; all else is the Session's. Not thread-safe.
/// </summary>
/// <param name="frameMaxBytes">Larger answers are the Session's too.</param>
/// <param name="calls">Counts what was answered here; null: nobody does.</param>
public sealed class DirectAnswers(MachineGate machine, DirectHandles handles, int frameMaxBytes, CallTimes? calls = null)
{
    /// <summary>An answer's bytes before its first buffer, header included, are fewer.</summary>
    private const int OverheadBytes = 64;

    private readonly ReadRequest _read = new();
    private readonly FrameEncoder _encoder = new();
    private readonly DirectTimes _reads = new(machine);

    /// <returns>The frame of the answer, valid until the next call; empty when the message is not for here.</returns>
    /// <exception cref="WireFormatException">A Read that is none.</exception>
    public ReadOnlyMemory<byte> TryRead(ReadOnlyMemory<byte> message)
    {
        if (!_read.TryDecode(message) || _read.Budget < 0 || !handles.TryFind(_read.Handle, OpenFlags.Read, out var incarnation))
            return default;
        _reads.Begin();
        var to = _encoder.Begin();
        SessionCodec.BeginData(to, _read.Id, _read.Elements is [{ HasHead: true }] ? 2 : _read.Elements.Length);
        return machine.TryRead(incarnation, _read.Elements, to, frameMaxBytes - OverheadBytes) ? _encoder.End() : default;
    }

    /// <summary>The client gets what <see cref="TryRead"/> returned last. Where it cannot take that, the Session answers the read anew, and counts it.</summary>
    public void ReadSent() => calls?.Record(CallKind.Read, AisStatus.Ok, _reads.End());

    /// <summary>
    /// One call in 16 is timed, and the next ones count as long as that took: to look at the clock twice costs more than all else that is counted of a call.
    /// </summary>
    private sealed class DirectTimes(MachineGate machine)
    {
        private uint _begun;
        private long _beganAt;
        private long _last;

        public void Begin() => _beganAt = _begun++ % 16 == 0 ? machine.Now : 0;

        /// <returns>Nanoseconds.</returns>
        public long End()
        {
            if (_beganAt != 0)
                _last = machine.Now - _beganAt;
            return _last;
        }
    }
}
