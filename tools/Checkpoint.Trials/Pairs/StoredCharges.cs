using System.Text.Json;

namespace Checkpoint.Trials.Pairs;

/// <summary>Reads what the hosts have of the sample Charging. It uses plain reads, and none of the followers that are on trial.</summary>
internal sealed class StoredCharges(CheckpointClient client, CancellationToken cancel)
{
    /// <summary>A timer that has not fired this long after its session's last request is lost.</summary>
    public static readonly TimeSpan TimerLimit = ChargingInstance.Idle + TimeSpan.FromSeconds(20);

    private const string Name = "charging";
    private const int ReadsAtOnce = 16;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private ICheckpoint? _charges;
    private SessionCheckpoint? _leaders;

    public async Task<ChargeCounters> TotalAsync() => (await ReadAsync("all-sessions")).Counters;

    public Task<(ChargeCounters Counters, DateTimeOffset Written)> SessionAsync(int session) => ReadAsync(ChargeCallers.IdOf(session));

    /// <returns>The present leader, and the time at which the hosts have elected it; null if there is none.</returns>
    public async Task<(SectionOwner Owner, DateTimeOffset Elected)?> LeaderAsync()
    {
        var section = ActiveNames.SectionOf(Name);
        var leaders = _leaders ??= (SessionCheckpoint)await client.OpenLeadersAsync(cancel);
        var claim = await RetryAsync(() => leaders.TryReadSectionAsync(section, cancel: cancel));
        var found = await client.Calls.TryCallAsync(new SessionProtocol.FindOwner(leaders.Id, section), cancel);
        return claim is not null && found.Body is SessionProtocol.SectionOwned { Owner: var owner } ? (owner, claim.LastUpdate) : null;
    }

    /// <summary>Waits for the last timers, and compares the total and each session with what was answered.</summary>
    /// <returns>The faults.</returns>
    public async Task<List<string>> JudgeEndAsync(ChargeLedger ledger, int sessions)
    {
        List<string?> faults = [await Wait.UntilAsync(async () => ledger.JudgeFinalTotal(await TotalAsync()), TimerLimit, cancel)];
        foreach (var some in Enumerable.Range(0, sessions).Chunk(ReadsAtOnce))
            faults.AddRange(await Task.WhenAll(some.Select(JudgeAsync)));
        return [.. faults.OfType<string>()];

        async Task<string?> JudgeAsync(int session) => ledger.JudgeFinalSession(session, (await SessionAsync(session)).Counters);
    }

    /// <summary>A missing section has counted nothing.</summary>
    private async Task<(ChargeCounters Counters, DateTimeOffset Written)> ReadAsync(SectionId id)
    {
        var charges = _charges ??= await client.OpenAsync(Name, cancel: cancel);
        return await RetryAsync(() => charges.TryReadSectionAsync(id, cancel: cancel)) is { } section
            ? (JsonSerializer.Deserialize<ChargeCounters>(section.Data.Span)!, section.LastUpdate)
            : (new(0, 0, 0), default);
    }

    private Task<T> RetryAsync<T>(Func<ValueTask<T>> read) => Wait.RetryAsync(read, Wait.IsOutage, Patience, cancel);
}
