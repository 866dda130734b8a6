using System.IO.Hashing;
using System.Security.Cryptography;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// The highest term of each name's entity that this host has answered: an older entity that still runs somewhere is refused. The term of a
/// name that was not called for half an hour no longer counts.
/// </summary>
internal sealed class RollCallTerms(TimeProvider clock)
{
    /// <summary>No roll call has this number. An answer with it lists no opens, and names the term that the host has answered.</summary>
    public const ulong RefusalNumber = 0;

    private const int KeptMin = 50_000;

    /// <summary>
    /// Half of the shortest checkpoint.journal.absent-rows-kept: when the last row of a name is purged its terms begin at 1 again, and a
    /// host that still remembered a higher one would keep the name's new entity from starting.
    /// </summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(30);

    /// <summary>By the name's hash, because the names of deleted checkpoints would take several times the memory.</summary>
    private readonly RecentMap<ulong, (long Term, long At)> _terms = new(KeptMin);

    /// <summary>With a secret seed, nobody can choose two names that have the same hash.</summary>
    private readonly long _seed = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

    /// <param name="opens">Asked only when the call is accepted.</param>
    public SessionRegistryProtocol.Present Answer(
        SessionRegistryProtocol.RollCall call, HostId self, long view, Func<IReadOnlyList<SessionRegistryProtocol.OpenPresent>> opens) =>
        Accept(call.Name, call.Term)
            ? new(call.Name, call.Term, call.Number, self, view, opens())
            : new(call.Name, TermOf(call.Name), RefusalNumber, self, view, []);

    public bool Accept(CheckpointName name, long term)
    {
        var key = KeyOf(name);
        if (_terms.TryGet(key, out var seen) && term < seen.Term && !IsOld(seen.At))
            return false;
        _terms.Set(key, (term, clock.GetTimestamp()));
        return true;
    }

    private bool IsOld(long at) => clock.GetElapsedTime(at) > KeptFor;

    private long TermOf(CheckpointName name) => _terms.TryGet(KeyOf(name), out var seen) ? seen.Term : 0;

    private ulong KeyOf(CheckpointName name) => XxHash3.HashToUInt64(name.Bytes.Span, _seed);
}
