using Checkpoint.Cli.Connection;
using Checkpoint.Client;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Writes one checkpoint into an export file while programs work on it. All sections are read in batches; then those that were changed meanwhile are read
/// once more, together, until no others have changed by that moment. An asynchronous checkpoint's changes are told by another host than its reads are
/// answered by, so it stays at the batches.
/// </summary>
/// <param name="link">As <see cref="HostLink.ForAsync"/> gives it for the name.</param>
internal sealed class CheckpointExporter(HostLink link, ExportWriter file, CheckpointName name)
{
    /// <summary>Each fails when a section is created that was not there in the round before, in the moment between two questions.</summary>
    private const int RoundsMax = 200;

    /// <summary>Questions for owners that are on their way at a time.</summary>
    private const int OwnersAtOnce = 256;

    /// <summary>Bytes of each section that is in the file.</summary>
    private readonly Dictionary<SectionId, long> _sizes = [];

    /// <summary>Of the sections that were listed, and not created anew since.</summary>
    private readonly Dictionary<SectionId, long> _expirations = [];

    private readonly HashSet<SectionId> _ephemeral = [];

    /// <returns>Null when there is no such checkpoint any more.</returns>
    /// <exception cref="UnreadableException">It is quarantined, or has content and no active replica.</exception>
    public async Task<ExportedCheckpoint?> RunAsync(CancellationToken cancel)
    {
        if (await link.CallAsync(client => OpenAsync(client, cancel), cancel) is not var (opened, detail))
            return null;
        try
        {
            var hasSections = await link.CallAsync(client => HasSectionsAsync(client, opened, cancel), cancel);
            if (opened.Attributes.Flags.IsSynchronous() && await link.ProtocolAsync(cancel) >= ProtocolFor.Transactions)
                await RefuseTagsAsync((SessionCheckpoint)opened, cancel);
            var raised = await link.ListRaisedAsync(name, cancel);
            file.Checkpoint(name, detail.Attributes, detail.RetentionDuration, raised is [var row, ..] ? row.AtCreation : null);
            var (corrupted, isOneMoment) = hasSections ? await WriteSectionsAsync(opened, cancel) : (0, true);
            if (hasSections && await link.ProtocolAsync(cancel) >= ProtocolFor.RaisedLimits)
                await RefuseRaiseAsync(opened, LimitSet.Of(detail.Attributes), cancel);
            return new ExportedCheckpoint(name, _sizes.Count, _sizes.Values.Sum(), corrupted, _ephemeral.Count, isOneMoment, detail.CreationTimestamp);
        }
        catch (CheckpointException failed)
        {
            throw new CheckpointException(failed.Status, $"{name} could not be read to its end: {failed.Reason}");
        }
        finally
        {
            await link.CloseAsync(opened, cancel);
        }
    }

    /// <summary>Only a snapshot has the types and fencing numbers of sections.</summary>
    private async Task RefuseTagsAsync(SessionCheckpoint opened, CancellationToken cancel)
    {
        var page = new ScanPage(0, []);
        do
        {
            page = ScanPage.Read((await link.AskAsync<SessionProtocol.Data>(new SessionProtocol.Scan(opened.Id, page.Next), cancel)).Buffers[0]);
            if (page.Sections.Any(section => !section.Facts.Tag.IsNone))
                throw CliFailure.Refused(
                    AisStatus.TryAgain, $"{name} has Redis keys, and {link.HostName} has no full replica of it", "export through a host that is ready");
        }
        while (page.Next != 0);
    }

    /// <summary>The description has the exact attributes; those of a handle are rounded to what .NET types hold.</summary>
    private async ValueTask<(ICheckpoint, SessionProtocol.CheckpointDetail)?> OpenAsync(CheckpointClient client, CancellationToken cancel)
    {
        if (await client.TryShowAsync(name, cancel) is not { } detail || await client.TryOpenAsync(name, OpenFlags.Read, cancel) is not { } opened)
            return null;
        if (opened.Incarnation == detail.Incarnation)
            return (opened, detail);
        await opened.DisposeAsync();
        throw new CheckpointException(AisStatus.TryAgain, $"{name} was deleted and created again");
    }

    /// <returns>False for an empty checkpoint without an active replica, which refuses every read.</returns>
    private async ValueTask<bool> HasSectionsAsync(CheckpointClient client, ICheckpoint opened, CancellationToken cancel)
    {
        try
        {
            await opened.DescriptorAsync(cancel);
            return true;
        }
        catch (CheckpointException quarantined) when (quarantined.Status == AisStatus.Library)
        {
            throw new UnreadableException(quarantined.Status, $"{name} is quarantined: no host has its content", isLost: true);
        }
        catch (CheckpointException noActive) when (noActive.Status == AisStatus.NotExist)
        {
            var here = await client.ShowAsync(name, cancel);
            if (here.SetAside || here.UsedSize > 0 || here.NumSections > (here.Attributes.HasDefaultSection ? 1 : 0))
                throw new UnreadableException(noActive.Status, $"{name} has no active replica: its content cannot be read until a program sets one", isLost: false);
            return here.Replicas.Any(replica => replica.NodeName == link.HostName)
                ? false
                : throw new CheckpointException(AisStatus.TryAgain, $"{link.HostName} has not caught up yet");
        }
    }

    /// <summary>An import would fail at sections that do not fit the limits in the file.</summary>
    private async Task RefuseRaiseAsync(ICheckpoint opened, LimitSet written, CancellationToken cancel)
    {
        var status = await link.CallAsync(_ => opened.DescriptorAsync(cancel), cancel);
        if (!written.Covers(LimitSet.Of(status.Attributes)))
            throw new CheckpointException(AisStatus.TryAgain, "its limits were raised meanwhile");
    }

    private async Task<(int Corrupted, bool IsOneMoment)> WriteSectionsAsync(ICheckpoint opened, CancellationToken cancel)
    {
        await using var changed = opened.Attributes.Flags.IsSynchronous() ? await ChangedSections.BeginAsync(link, opened, cancel) : null;
        var sections = await link.SectionsAsync(opened, cancel);
        foreach (var section in sections)
            _expirations[section.Id] = section.ExpirationTime;
        var valid = sections.Where(section => section.State == SectionState.Valid).ToList();
        if (changed is not null)
            foreach (var some in valid.Select(section => section.Id).Chunk(OwnersAtOnce))
                await link.CallAsync(client => LearnOwnersAsync(client, opened, some, cancel), cancel);
        await foreach (var (section, data) in link.ReadAllAsync(opened, valid, cancel))
            Write(section.Id, data);
        return (sections.Count - valid.Count, changed is not null && await SettleAsync(opened, changed, cancel));
    }

    /// <returns>False: so much changes all the time that no moment can be read.</returns>
    private async Task<bool> SettleAsync(ICheckpoint opened, ChangedSections changed, CancellationToken cancel)
    {
        Dictionary<SectionId, SectionFate> stale = [];
        List<SectionId> present = [];
        IReadOnlyList<ReadOnlyMemory<byte>> data = [];
        for (var round = 0; round < RoundsMax; round++)
        {
            if (await changed.TakeAsync(cancel) is not { } latest)
                return false;
            if (latest.All(section => stale.ContainsKey(section.Key) && !section.Value.WasCreated))
            {
                if (!await changed.IsCompleteAsync(cancel))
                    return false;
                Replace(stale.Keys, present, data);
                return true;
            }

            foreach (var (id, fate) in latest)
            {
                stale[id] = fate;
                if (fate.WasCreated)
                    _expirations.Remove(id);
                if (fate.WasCreated || fate.IsGone)
                    _ephemeral.Remove(id);
            }

            if (stale.Count > ContentOpCodec.ElementsMax || stale.Keys.Sum(id => sizeof(ushort) + id.Length + _sizes.GetValueOrDefault(id)) > ExportFormat.SectionBytesMax)
                return false;
            present = [.. stale.Where(section => !section.Value.IsGone).Select(section => section.Key)];
            await LearnOfNewAsync(opened, present, cancel);
            try
            {
                data = await link.ReadExistingAsync(opened, present, cancel);
            }
            catch (CheckpointException tooMuch) when (tooMuch.Status == AisStatus.NoMemory)
            {
                return false; // For one read, by the limits of the service.
            }
        }

        return false;
    }

    /// <summary>Before the read: when none of them is created anew until then, it holds for what is read. Both questions at once: each moment counts.</summary>
    private async Task LearnOfNewAsync(ICheckpoint opened, List<SectionId> present, CancellationToken cancel)
    {
        var created = present.FindAll(id => !_expirations.ContainsKey(id));
        if (created.Count == 0)
            return;
        var expiring = await link.CallAsync(AskAsync, cancel);
        foreach (var id in created)
            _expirations[id] = expiring.GetValueOrDefault(id, AisTime.End);

        async ValueTask<Dictionary<SectionId, long>> AskAsync(CheckpointClient client)
        {
            var times = opened.DescriptorsAsync(SectionsChosen.LessOrEqual, AisTime.ToUtc(AisTime.End), cancel)
                .ToDictionaryAsync(section => section.Id, section => section.ExpirationTime, cancellationToken: cancel).AsTask();
            await Task.WhenAll(times, LearnOwnersAsync(client, opened, created, cancel).AsTask());
            return await times;
        }
    }

    /// <summary>A section has one owner, or none, from its creation to its end. No list of sections tells it.</summary>
    private async ValueTask LearnOwnersAsync(CheckpointClient client, ICheckpoint opened, IEnumerable<SectionId> ids, CancellationToken cancel)
    {
        foreach (var some in ids.Chunk(OwnersAtOnce))
        {
            var owned = await Task.WhenAll(some.Select(id => client.IsEphemeralAsync(opened, id, cancel)));
            _ephemeral.UnionWith(some.Where((_, index) => owned[index]));
        }
    }

    private void Replace(IReadOnlyCollection<SectionId> stale, List<SectionId> present, IReadOnlyList<ReadOnlyMemory<byte>> data)
    {
        if (stale.Count == 0)
            return;
        file.Changed(stale);
        foreach (var id in stale)
            _sizes.Remove(id);
        for (var index = 0; index < present.Count; index++)
            Write(present[index], data[index]);
    }

    private void Write(SectionId id, ReadOnlyMemory<byte> data)
    {
        if (_ephemeral.Contains(id))
            return;
        file.Section(id, _expirations[id], data.Span);
        _sizes[id] = data.Length;
    }
}
