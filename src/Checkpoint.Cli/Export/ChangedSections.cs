using Checkpoint.Cli.Connection;
using Checkpoint.Client;
using Checkpoint.Client.Connection;

namespace Checkpoint.Cli.Export;

/// <summary>What has become of a section in some time.</summary>
/// <param name="WasCreated">At any moment of it.</param>
/// <param name="IsGone">At its end.</param>
internal readonly record struct SectionFate(bool WasCreated, bool IsGone);

/// <summary>
/// Which sections of a synchronous checkpoint change while it is read. Its host reads from its own replica, and tells each update as that takes it: so the
/// answer to a question that is asked after a read comes behind every update that the read can have shown.
/// </summary>
internal sealed class ChangedSections : IAsyncDisposable
{
    /// <summary>More cannot be read at one moment anyway.</summary>
    private const int IdsMax = ContentOpCodec.ElementsMax;

    private readonly HostLink _link;
    private readonly SessionCheckpoint _checkpoint;
    private readonly ChangeStream _changes;
    private readonly Lock _lock = new();
    private readonly Task _following;
    private Dictionary<SectionId, SectionFate> _fates = [];
    private bool _isLost;

    private ChangedSections(HostLink link, SessionCheckpoint checkpoint, ChangeStream changes)
    {
        (_link, _checkpoint, _changes) = (link, checkpoint, changes);
        _following = FollowAsync();
    }

    public static async Task<ChangedSections> BeginAsync(HostLink link, ICheckpoint opened, CancellationToken cancel)
    {
        var checkpoint = (SessionCheckpoint)opened;
        return new ChangedSections(link, checkpoint, await link.CallAsync(_ => checkpoint.SubscribeAsync(cancel), cancel));
    }

    /// <summary>Those that have changed since the last call, until after everything that was read before this one.</summary>
    /// <returns>Null when it cannot be told any more.</returns>
    public async Task<IReadOnlyDictionary<SectionId, SectionFate>?> TakeAsync(CancellationToken cancel)
    {
        await AskAsync(cancel);
        lock (_lock)
        {
            TakeIn();
            var taken = _fates;
            _fates = [];
            return _isLost ? null : taken;
        }
    }

    /// <summary>
    /// Whether the last <see cref="TakeAsync"/> had all. A host that has told as many updates as it may keeps the others to itself, and says so when it has
    /// heard that the first ones were taken: before the answer to the next question.
    /// </summary>
    public async Task<bool> IsCompleteAsync(CancellationToken cancel)
    {
        await AskAsync(cancel);
        lock (_lock)
        {
            TakeIn();
            return !_isLost;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _changes.DisposeAsync();
        await _following;
    }

    /// <summary>To track what is tracked changes nothing: it is the question.</summary>
    private Task AskAsync(CancellationToken cancel) =>
        _link.CallAsync(client => client.Calls.CallAsync(new SessionProtocol.Track(_checkpoint.Id, true), cancel), cancel);

    /// <summary>Without it the host would soon tell a gap instead of changes.</summary>
    private async Task FollowAsync()
    {
        try
        {
            while (await _changes.Updates.WaitToReadAsync())
            {
                lock (_lock)
                    TakeIn();
            }
        }
        catch (CheckpointException)
        {
            lock (_lock)
                _isLost = true; // Whoever reads on is told why.
        }
    }

    private void TakeIn()
    {
        var taken = 0;
        for (; _changes.Updates.TryRead(out var update); taken++)
        {
            _isLost |= update is not SessionProtocol.Changed || _fates.Count >= IdsMax;
            if (_isLost || update is not SessionProtocol.Changed changed)
                continue;
            foreach (var change in changed.Changes)
            {
                _fates[change.Id] = new SectionFate(
                    _fates.GetValueOrDefault(change.Id).WasCreated || change.Kind == SectionChangeKind.Created,
                    change.Kind is SectionChangeKind.Deleted or SectionChangeKind.Expired or SectionChangeKind.OwnerEnded);
            }
        }

        if (taken > 0)
            _changes.GiveCredit(taken);
    }
}
