using System.Text;
using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>
/// Wants to own one ephemeral section of <see cref="ActiveNames.Checkpoint"/>, and works while it does.
/// <code>
///   wanting --created--> active --work ended--> given up, done
///     ^  `--another's--> standing by --deleted--> wanting
///     `------ lost: lease over, connection broken, section gone ------ active
/// </code>
/// </summary>
internal sealed class ActiveRole<T>(CheckpointClient owner, SectionId section, Func<long, CancellationToken, Task<T>> work)
{
    /// <summary>Between two attempts while the service is busy with a failover.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan GiveUpTimeout = TimeSpan.FromSeconds(1);

    private static readonly byte[] Self = Encoding.UTF8.GetBytes($"{AppDomain.CurrentDomain.FriendlyName}/{Environment.ProcessId}");

    /// <summary>This session may own the section, or may come to own it by a create that is on its way.</summary>
    private bool _mayOwn;

    private volatile bool _isLeading;

    private CheckpointClient _session = null!;

    private CallDoor Calls => _session.Calls;

    public async Task<T> RunAsync(CancellationToken cancel)
    {
        using var gauge = ClientGauges.Leader.Add(section.ToString(), () => _isLeading ? 1 : 0);
        using var turn = await owner.Turns.WaitAsync(section, cancel).ConfigureAwait(false);
        while (true)
        {
            _session = await owner.Leaders.ClientAsync(cancel).ConfigureAwait(false);
            if (await TryRunAsync(cancel).ConfigureAwait(false) is { } done)
                return await done.ConfigureAwait(false);
            await Task.Delay(Pause, Calls.Clock, cancel).ConfigureAwait(false);
        }
    }

    /// <returns>The work when it has ended; null when the service could not go on, and everything begins again.</returns>
    private async Task<Task<T>?> TryRunAsync(CancellationToken cancel)
    {
        try
        {
            await using var opened = await _session.OpenLeadersAsync(cancel).ConfigureAwait(false);
            var checkpoint = (SessionCheckpoint)opened;
            try
            {
                return await ContendAsync(checkpoint, cancel).ConfigureAwait(false);
            }
            finally
            {
                await GiveUpAsync(checkpoint).ConfigureAwait(false); // Also what a create made that nobody waited for any more.
            }
        }
        catch (CheckpointException e) when (e.Status.IsOutageOrShortage() || IsGone(e))
        {
            return null;
        }
    }

    /// <summary>The checkpoint went with its last replica; the next open makes it anew. Of a client that was disposed of nothing comes any more.</summary>
    private bool IsGone(CheckpointException e) => e.Status is AisStatus.BadHandle or AisStatus.NotExist && _session.Status != ConnectionStatus.Closed;

    private async Task<Task<T>> ContendAsync(SessionCheckpoint checkpoint, CancellationToken cancel)
    {
        // Before the first look: no deletion is missed after it. The subscription ends with the handle.
        var changes = await checkpoint.SubscribeAsync(cancel).ConfigureAwait(false);
        while (true)
        {
            var (claim, connectionChanged) = await ClaimAsync(checkpoint, cancel).ConfigureAwait(false);
            if (claim.Ownership == Ownership.Others)
                await UntilTouchedAsync(changes, cancel).ConfigureAwait(false);
            else if (claim.Ownership == Ownership.Own)
            {
                var lease = new LeaderLease(Calls, new(checkpoint.Id, section), claim, [connectionChanged, owner.Leaders.Closed]);
                var done = await WorkAsync(lease, claim.Fencing, cancel).ConfigureAwait(false);
                if (done is not null && !await WasFencedAsync(done, checkpoint, claim.Fencing, cancel).ConfigureAwait(false))
                    return done;
                await GiveUpAsync(checkpoint).ConfigureAwait(false);
            }
        }
    }

    /// <summary>A refused write can tell the work of a lost leadership before the lease does. That is no failure of the work.</summary>
    private async Task<bool> WasFencedAsync(Task<T> done, SessionCheckpoint checkpoint, long fencing, CancellationToken cancel)
    {
        if (done.Exception?.InnerException is not CheckpointException { Cause: RefusalCause.TermEnded })
            return false;

        // Work that has bound its handle to another name or number would otherwise run again forever.
        var answer = await Calls.TryCallAsync(new SessionProtocol.FindOwner(checkpoint.Id, section), cancel).ConfigureAwait(false);
        var claim = Claim.Of(answer, askedAt: 0);
        return claim.Ownership != Ownership.Own || claim.Fencing != fencing;
    }

    private async Task<(Claim Claim, Task<string> ConnectionChanged)> ClaimAsync(SessionCheckpoint checkpoint, CancellationToken cancel)
    {
        if (owner.Leaders.Closed.IsCompleted)
            throw new CheckpointException(AisStatus.BadHandle, "the client was disposed of");
        var create = ContentOp.CreateSection.Ephemeral(section, Self);
        var mightOwn = _mayOwn;
        _mayOwn = true; // Also when nobody waits for the answer any more.
        var created = await Calls.TryCallAsync(new SessionProtocol.Change(checkpoint.Id, create), cancel, AisStatus.Exist).ConfigureAwait(false);
        _mayOwn = mightOwn || created.Status is AisStatus.Ok or AisStatus.Timeout;
        if (created.Status is not (AisStatus.Exist or AisStatus.Timeout))
            CallDoor.OkOrThrow(created);
        var (connectionChanged, askedAt) = (Calls.Connection.NextChange, Calls.Clock.GetTimestamp());
        var claim = Claim.Of(await Calls.TryCallAsync(new SessionProtocol.FindOwner(checkpoint.Id, section), cancel).ConfigureAwait(false), askedAt);
        return claim.Ownership == Ownership.Unknown ? throw new CheckpointException(AisStatus.TryAgain, "the leader is not known yet") : (claim, connectionChanged);
    }

    /// <returns>The work when it has ended; null when this program was not the active one any more by then.</returns>
    private async Task<Task<T>?> WorkAsync(LeaderLease lease, long fencing, CancellationToken cancel)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        Task<T>? working = null;
        bool isLost;
        owner.Leaders.BeginWork();
        try
        {
            isLost = await Task.Factory.StartNew(Lead, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).ConfigureAwait(false);
        }
        finally
        {
            // Also when a callback of the token has thrown: the section is not given up while the work runs.
            await (working ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            owner.Leaders.EndWork();
        }

        return isLost && !cancel.IsCancellationRequested && working is not { IsFaulted: true } ? null : working;

        // On a thread of its own, which also runs the token's callbacks.
        bool Lead()
        {
            var isKept = false;
            try
            {
                var unconfirmed = lease.Confirm();
                _isLeading = unconfirmed is null;
                if ((unconfirmed ?? lease.KeepUntil(working = Task.Run(() => work(fencing, ended.Token), ended.Token))) is { } why)
                    owner.TurnLost?.Invoke(section, why);
                else
                    isKept = true;
                return !isKept;
            }
            finally
            {
                _isLeading = false;
                if (!isKept)
                    ended.Cancel(); // Also when a listener of the application has thrown: nobody watches the lease any more.
            }
        }
    }

    /// <summary>Waits until the section is deleted, or something was not told.</summary>
    private async Task UntilTouchedAsync(ChangeStream changes, CancellationToken cancel)
    {
        while (await changes.Updates.WaitToReadAsync(cancel).ConfigureAwait(false))
            while (changes.Updates.TryRead(out var message))
            {
                changes.GiveCredit(1);
                if (message is not SessionProtocol.Changed changed || changed.Changes.Any(IsDeletion))
                    return;
            }

        throw new CheckpointException(AisStatus.TryAgain, "the changes have ended");
    }

    private bool IsDeletion(SectionChange change) =>
        change.Id == section && change.Kind is SectionChangeKind.Deleted or SectionChangeKind.Expired or SectionChangeKind.OwnerEnded;

    /// <summary>
    /// Until it is certain that this session owns nothing, within the time of one call. A service that is away for longer deletes the section itself when it
    /// is back: it has left out the host that held this session.
    /// </summary>
    private async Task GiveUpAsync(SessionCheckpoint checkpoint)
    {
        var began = Calls.Clock.GetTimestamp();

        // The client's status is set by another thread, and can still be Joining when the claim is already made.
        while (_mayOwn && Calls.Connection.HasSession && Calls.Clock.GetElapsedTime(began) < Calls.Timeout)
        {
            var call = Calls.Make(new SessionProtocol.Change(checkpoint.Id, new ContentOp.DeleteEphemeral(default, [section])), GiveUpTimeout);
            var answer = await Calls.RunAsync(call, CancellationToken.None).ConfigureAwait(false);
            _mayOwn = answer.Status.IsOutage();
            if (_mayOwn)
                await Task.Delay(Pause, Calls.Clock).ConfigureAwait(false);
        }
    }
}
