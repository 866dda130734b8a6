using Checkpoint.Actors.Diagnostics;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>The calls of all clients of a host: how many ended with which code, and how long the host took for them. Any thread may count and read.</summary>
public sealed class CallTimes
{
    private const int CodesMax = (int)AisStatus.Unavailable + 1;

    private readonly Durations?[] _durations = new Durations?[((int)CallKind.Administration + 1) * CodesMax];

    public void Record(CallKind kind, AisStatus code, long nanoseconds)
    {
        ref var durations = ref _durations[((int)kind * CodesMax) + (int)code];
        (Volatile.Read(ref durations) ?? First(ref durations)).Record(nanoseconds);
    }

    /// <summary>Those that there were.</summary>
    public IEnumerable<(CallKind Kind, AisStatus Code, Spread Durations)> Read()
    {
        for (var at = 0; at < _durations.Length; at++)
            if (Volatile.Read(ref _durations[at]) is { } durations)
                yield return ((CallKind)(at / CodesMax), (AisStatus)(at % CodesMax), durations.Read());
    }

    /// <summary>As it stands in metrics: <c>section_create</c>.</summary>
    public static string WordOf(CallKind kind) =>
        string.Concat(kind.ToString().Select((letter, at) => at > 0 && char.IsAsciiLetterUpper(letter) ? $"_{letter}" : $"{letter}")).ToLowerInvariant();

    private static Durations First(ref Durations? place)
    {
        var made = new Durations();
        return Interlocked.CompareExchange(ref place, made, null) ?? made;
    }
}
