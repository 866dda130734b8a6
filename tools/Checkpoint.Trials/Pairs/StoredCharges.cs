using System.Text.Json;

namespace Checkpoint.Trials.Pairs;

/// <summary>Reads what the hosts have of the sample Charging. It uses plain reads, and none of the followers that are on trial.</summary>
internal sealed class StoredCharges(CheckpointClient client, CancellationToken cancel)
{
    private const string Name = "charging";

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
