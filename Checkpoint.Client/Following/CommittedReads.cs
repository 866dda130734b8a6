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
    private const int CallsAtOnce = 4;
    private const int BatchSections = 2048;
    private const long BatchBytes = 4 << 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public async Task<Dictionary<SectionId, SectionVersion>> ListAsync(CancellationToken cancel)
    {
        const long End = 1L << 32;
        Dictionary<SectionId, SectionVersion> listed = [];
        var first = await ListPageAsync(0).ConfigureAwait(false);
        var share = ((End - first) / CallsAtOnce) + 1;
        var starts = Enumerable.Range(0, CallsAtOnce).Select(number => first + (number * share));
        await Task.WhenAll(starts.Select(start => ListRangeAsync(start, Math.Min(start + share, End)))).ConfigureAwait(false);
        return listed;

        async Task ListRangeAsync(long cursor, long end)
        {
            while (cursor < end)
                cursor = await ListPageAsync(cursor).ConfigureAwait(false);
        }

        async Task<long> ListPageAsync(long cursor)
        {
            var answer = await AskAsync(new SessionProtocol.ScanLocal(handle, (uint)cursor), IsCatchingUp, cancel).ConfigureAwait(false);
            var page = ScanPage.Read(CallDoor.Expect<SessionProtocol.Data>(answer).Buffers[0]);
            lock (listed)
            {
                foreach (var (id, facts) in page.Sections)
                    listed[id] = new(facts.Sequence, facts.Size);
            }

            return page.Next == 0 ? End : page.Next;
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
            if (reads.Count == CallsAtOnce)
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

    /// <summary>The host has no full replica yet, or no room for the answer.</summary>
    private static bool IsCatchingUp(SessionProtocol.Answer answer) => answer.Status is AisStatus.BadOperation or AisStatus.NoMemory;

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
            var (sequence, expiration, _, _) = SectionFacts.Read(ref facts);
            var lastUpdate = AisTime.ToUtc(lastUpdates.I64());
            DateTimeOffset? expiresAt = expiration == AisTime.End ? null : AisTime.ToUtc(expiration);

            // A reader that keeps one section must not keep the whole answer alive.
            var content = sequence == SectionCondition.Absent
                ? null
                : new SectionContent(buffers[index + 1].ToArray(), new(incarnation, sequence), expiresAt, lastUpdate);
            sections.Add(new(ids[index], content));
        }

        return sections;
    }
}
