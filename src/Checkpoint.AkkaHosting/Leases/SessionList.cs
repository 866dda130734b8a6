using System.Globalization;
using System.Text;

namespace Checkpoint.Client;

/// <summary>
/// Adds sessions, and removes those whose heartbeat has not changed for their timeout. That time is measured on this node's monotonic
/// clock, so no wall clock matters. Each node watches all the time, and so a dead node's leases are free when Akka asks for them.
/// </summary>
internal sealed class SessionList(ICheckpoint leases, TimeProvider clock)
{
    private static readonly SectionId Section = new("sessions");

    private Dictionary<string, (SectionPosition? Position, long Since)> _seen = [];

    /// <summary>The id ends with the timeout in milliseconds, because the watching nodes may have other settings.</summary>
    public static string NewId(TimeSpan timeout) => $"{Guid.NewGuid():N}-{(long)Math.Ceiling(timeout.TotalMilliseconds)}";

    public static SectionId HeartbeatOf(string session) => new($"heartbeat/{session}");

    public async Task AddAsync(string session)
    {
        var isAdded = false;
        while (!isAdded)
        {
            var transaction = await ChangeAsync(sessions => sessions.Append(session)).ConfigureAwait(false);
            transaction.Set(HeartbeatOf(session), ReadOnlyMemory<byte>.Empty);
            isAdded = await leases.TryCommitAsync(transaction).ConfigureAwait(false);
        }
    }

    /// <returns>Whether it has removed any.</returns>
    public async Task<bool> RemoveExpiredAsync()
    {
        var sessions = SessionsOf(await leases.TryReadSectionAsync(Section).ConfigureAwait(false));
        var sightings = await Task.WhenAll(sessions.Select(ObserveAsync)).ConfigureAwait(false);
        _seen = sessions.Zip(sightings).ToDictionary();
        var expired = sessions.Where(session => clock.GetElapsedTime(_seen[session].Since) >= TimeoutOf(session)).ToList();
        if (expired.Count == 0)
            return false;

        var transaction = await ChangeAsync(present => present.Except(expired)).ConfigureAwait(false);
        foreach (var session in expired)
            transaction.IfUnchanged(HeartbeatOf(session), _seen[session].Position).Delete(HeartbeatOf(session));
        return await leases.TryCommitAsync(transaction).ConfigureAwait(false);
    }

    private static TimeSpan TimeoutOf(string session) =>
        TimeSpan.FromMilliseconds(long.Parse(session.Split('-')[^1], CultureInfo.InvariantCulture));

    private static string[] SessionsOf(SectionContent? list) =>
        list is null ? [] : Encoding.UTF8.GetString(list.Data.Span).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The time counts from the answer, because the owner has certainly sent that heartbeat by then.</summary>
    private async Task<(SectionPosition? Position, long Since)> ObserveAsync(string session)
    {
        var heartbeat = await leases.TryReadSectionAsync(HeartbeatOf(session)).ConfigureAwait(false);
        var isUnchanged = _seen.TryGetValue(session, out var before) && before.Position == heartbeat?.Position;
        return isUnchanged ? before : (heartbeat?.Position, clock.GetTimestamp());
    }

    private async Task<CheckpointTransaction> ChangeAsync(Func<string[], IEnumerable<string>> change)
    {
        var list = await leases.TryReadSectionAsync(Section).ConfigureAwait(false);
        var text = string.Join('\n', change(SessionsOf(list)));
        return new CheckpointTransaction().IfUnchanged(Section, list?.Position).Set(Section, Encoding.UTF8.GetBytes(text));
    }
}
