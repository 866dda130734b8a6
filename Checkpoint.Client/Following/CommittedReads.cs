using System.Runtime.CompilerServices;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Client.Following;

/// <summary>
/// Lists and reads what is committed at the client's host, many sections in each call. No failover can take that back, as it can an
/// asynchronous write. The calls wait through an outage, because a follower has no deadline.
/// </summary>
internal sealed class CommittedReads(CallDoor calls, ulong handle, IncarnationId incarnation)
{
    private const int PagesAtOnce = 16;
    private const int BatchesAtOnce = 4;
    private const int BatchSections = 2048;
    private const long BatchBytes = 4 << 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>The first page is all that a small checkpoint has. The rest is listed in several ranges at once.</summary>
    /// <param name="after">The pages have the data of the small sections that have changed after this position.</param>
    public async IAsyncEnumerable<LoadedPage> ListAsync(long after, [EnumeratorCancellation] CancellationToken cancel)
    {
        const long End = 1L << 32;
        var first = await ListPageAsync(0, after, cancel).ConfigureAwait(false);
        Queue<(Task<LoadedPage> Page, long End)> ranges = [];
        var share = (End - first.Next + PagesAtOnce - 1) / PagesAtOnce;
        for (long start = first.Next; start is > 0 and < End; start += share)
            ranges.Enqueue((ListPageAsync((uint)start, after, cancel), start + share));
        yield return first;

        while (ranges.TryDequeue(out var range))
        {
            var page = await range.Page.ConfigureAwait(false);
            if (page.Next != 0 && page.Next < range.End)
                ranges.Enqueue((ListPageAsync(page.Next, after, cancel), range.End));
            yield return page;
        }
    }

    /// <summary>A few batches are read ahead of the caller.</summary>
    public async IAsyncEnumerable<List<FollowedSection>> ReadAsync(
        Dictionary<SectionId, SectionVersion> wanted, [EnumeratorCancellation] CancellationToken cancel)
    {
        Queue<Task<List<FollowedSection>>> reads = [];
        foreach (var batch in BatchesOf(wanted))
        {
            reads.Enqueue(ReadAsync(batch, cancel));
            if (reads.Count == BatchesAtOnce)
                yield return await reads.Dequeue().ConfigureAwait(false);
        }

        while (reads.TryDequeue(out var read))
            yield return await read.ConfigureAwait(false);
    }

    /// <param name="passes">Says whether a refusal passes by itself, besides an outage.</param>
    public async Task<SessionProtocol.Answer> AskAsync(
        SessionProtocol.Command command, Func<SessionProtocol.Answer, bool> passes, CancellationToken cancel)
    {
        while (true)
        {
            using var polling = CallSpan.Suppress();
            var answer = await calls.TryCallAsync(command, cancel).ConfigureAwait(false);
            if (!answer.Status.IsOutage() && !passes(answer))
                return answer;
            await Task.Delay(Pause, calls.Clock, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>It copies the data, because a reader that keeps one section must not keep the whole answer alive.</summary>
    public SectionContent ContentOf(SectionFacts facts, long lastUpdate, ReadOnlyMemory<byte> data)
    {
        DateTimeOffset? expiresAt = facts.ExpirationTime == AisTime.End ? null : AisTime.ToUtc(facts.ExpirationTime);
        return new(data.ToArray(), new(incarnation, facts.Sequence), expiresAt, AisTime.ToUtc(lastUpdate));
    }

    private static IEnumerable<List<SectionId>> BatchesOf(Dictionary<SectionId, SectionVersion> wanted)
    {
        List<SectionId> batch = [];
        var bytes = 0L;
        foreach (var (id, version) in wanted)
        {
            batch.Add(id);
            bytes += id.Length + version.Size;
            if (batch.Count < BatchSections && bytes < BatchBytes)
                continue;
            yield return batch;
            (batch, bytes) = ([], 0);
        }

        if (batch.Count > 0)
            yield return batch;
    }

    private async Task<LoadedPage> ListPageAsync(uint cursor, long after, CancellationToken cancel)
    {
        var load = new SessionProtocol.LoadLocal(handle, cursor, after);
        var answer = await AskAsync(load, refusal => refusal.Status == AisStatus.NoMemory, cancel).ConfigureAwait(false);
        return new(CallDoor.Expect<SessionProtocol.Data>(answer).Buffers[0]);
    }

    private async Task<List<FollowedSection>> ReadAsync(List<SectionId> ids, CancellationToken cancel)
    {
        var lookup = new SessionProtocol.LookupLocal(handle, ids.ConvertAll(id => new ReadElement(id, 0, ReadElement.Whole)));
        var answer = await AskAsync(lookup, refusal => refusal.Status == AisStatus.NoMemory && ids.Count == 1, cancel)
            .ConfigureAwait(false);
        var isCorrupted = answer is { Status: AisStatus.NotExist, ErroneousIndex: >= 0 };
        if (isCorrupted && ids.Count == 1)
            return [new(ids[0], null)];
        if (!isCorrupted && answer.Status != AisStatus.NoMemory)
            return SectionsOf(ids, CallDoor.Expect<SessionProtocol.Data>(answer).Buffers);

        // The host has no room for so large an answer, or one section spoils it.
        var first = await ReadAsync(ids[..(ids.Count / 2)], cancel).ConfigureAwait(false);
        return [.. first, .. await ReadAsync(ids[(ids.Count / 2)..], cancel).ConfigureAwait(false)];
    }

    private List<FollowedSection> SectionsOf(List<SectionId> ids, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        var facts = new WireReader(buffers[0]);
        var lastUpdates = new WireReader(buffers[^1]);
        List<FollowedSection> sections = new(ids.Count);
        for (var index = 0; index < ids.Count; index++)
        {
            var (found, lastUpdate) = (SectionFacts.Read(ref facts), lastUpdates.I64());
            var content = found.Sequence == SectionCondition.Absent ? null : ContentOf(found, lastUpdate, buffers[index + 1]);
            sections.Add(new(ids[index], content));
        }

        return sections;
    }
}
