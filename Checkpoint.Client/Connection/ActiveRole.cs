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
internal sealed class ActiveRole<T>(CheckpointClient client, SectionId section, Func<long, CancellationToken, Task<T>> work)
{
    /// <summary>Between two attempts while the service is busy with a failover.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>A tenth of the lease: several answers may be late before it is over.</summary>
    private static readonly TimeSpan RenewInterval = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan RenewTimeout = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan GiveUpTimeout = TimeSpan.FromSeconds(1);

    /// <summary>By which this program's clock may be slower than that of its host, in percent: as much as hosts grant each other.</summary>
    private const int DriftPercent = 10;

    private static readonly byte[] Self = Encoding.UTF8.GetBytes($"{AppDomain.CurrentDomain.FriendlyName}/{Environment.ProcessId}");

    /// <summary>This session may own the section, or may come to own it by a create that is on its way.</summary>
    private bool _mayOwn;

    private CallDoor Calls => client.Calls;

    private enum Standing
    {
        Own,
        Others,
        Free,
        Unknown,
    }

    public async Task<T> RunAsync(CancellationToken cancel)
    {
        using var turn = await client.Turns.WaitAsync(section, cancel).ConfigureAwait(false);
        while (true)
        {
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
            await using var opened = await client.OpenOrCreateAsync(
                ActiveNames.Checkpoint, CheckpointAttributes.Of(ActiveNames.Attributes), cancel: cancel).ConfigureAwait(false);
            var checkpoint = (CheckpointHandle)opened;
            try
            {
                return await ContendAsync(checkpoint, cancel).ConfigureAwait(false);
            }
            finally
            {
                await GiveUpAsync(checkpoint).ConfigureAwait(false); // Also what a create made that nobody waited for any more.
            }
        }
        catch (CheckpointException e) when (e.Status is AisStatus.TryAgain or AisStatus.Timeout or AisStatus.Unavailable || IsGone(e))
        {
            return null;
        }
    }

    /// <summary>The checkpoint went with its last replica; the next open makes it anew. Of a client that was disposed of nothing comes any more.</summary>
    private bool IsGone(CheckpointException e) => e.Status is AisStatus.BadHandle or AisStatus.NotExist && client.Status != ConnectionStatus.Closed;

    private async Task<Task<T>> ContendAsync(CheckpointHandle checkpoint, CancellationToken cancel)
    {
        // Before the first look: no deletion is missed after it. The subscription ends with the handle.
        var changes = await checkpoint.SubscribeAsync(cancel).ConfigureAwait(false);
        while (true)
        {
            var claim = await ClaimAsync(checkpoint, cancel).ConfigureAwait(false);
            if (claim.Standing == Standing.Others)
            {
                await UntilTouchedAsync(changes, cancel).ConfigureAwait(false);
            }
            else if (claim.Standing == Standing.Own)
            {
                if (await WorkAsync(checkpoint, claim, cancel).ConfigureAwait(false) is { } done)
                    return done;
                await GiveUpAsync(checkpoint).ConfigureAwait(false);
            }
        }
    }

    private async Task<Claim> ClaimAsync(CheckpointHandle checkpoint, CancellationToken cancel)
    {
        var create = ContentOp.CreateSection.Ephemeral(section, Self);
        var mightOwn = _mayOwn;
        _mayOwn = true; // Also when nobody waits for the answer any more.
        var created = await Calls.TryCallAsync(new SessionProtocol.Change(checkpoint.Id, create), cancel, AisStatus.Exist).ConfigureAwait(false);
        _mayOwn = mightOwn || created.Status is AisStatus.Ok or AisStatus.Timeout;
        if (created.Status is not (AisStatus.Exist or AisStatus.Timeout))
            CallDoor.OkOrThrow(created);
        var claim = await AskAsync(checkpoint, Calls.Timeout, cancel).ConfigureAwait(false);
        return claim.Standing == Standing.Unknown ? throw new CheckpointException(AisStatus.TryAgain, "nobody says who is active") : claim;
    }

    private async Task<Claim> AskAsync(CheckpointHandle checkpoint, TimeSpan timeout, CancellationToken cancel)
    {
        var askedAt = Calls.Clock.GetTimestamp();
        var answer = await Calls.RunAsync(Calls.Make(new SessionProtocol.FindOwner(checkpoint.Id, section), timeout), cancel).ConfigureAwait(false);
        return answer switch
        {
            { Body: SessionProtocol.SectionOwned { IsAsker: true } owned } =>
                new(Standing.Own, owned.Owner.Fencing, AisTime.ToTimeSpan(owned.Lease / 100 * (100 - DriftPercent)), askedAt),
            { Body: SessionProtocol.SectionOwned } or { Status: AisStatus.BadOperation } => new(Standing.Others),
            { Status: AisStatus.NotExist } => new(Standing.Free),
            _ => new(Standing.Unknown),
        };
    }

    /// <summary>The host said it after it was asked, so what it said counts from then on at least.</summary>
    private TimeSpan Left(Claim claim)
    {
        var left = claim.Lease - Calls.Clock.GetElapsedTime(claim.AskedAt);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private string WhyOver(Claim last)
    {
        var ago = $"{Calls.Clock.GetElapsedTime(last.AskedAt).TotalSeconds:0.00} s ago";
        return last.Lease > TimeSpan.Zero
            ? $"its host has not renewed the lease of {last.Lease.TotalSeconds:0.00} s that it gave {ago}"
            : $"its host had no lease {ago}";
    }

    /// <returns>The work when it has ended; null when this program was not the active one any more by then.</returns>
    private async Task<Task<T>?> WorkAsync(CheckpointHandle checkpoint, Claim claim, CancellationToken cancel)
    {
        // Not disposed of: the connection's end may be told while this method ends. Its timer is stopped.
        var lost = new CancellationTokenSource(Left(claim), Calls.Clock);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(lost.Token, cancel);
        var (last, why) = (claim, "");
        using var told = lost.Token.UnsafeRegister(_ => client.TurnLost?.Invoke(section, why.Length > 0 ? why : WhyOver(last)), null);
        client.ConnectionChanged += OnConnectionChanged;
        try
        {
            var working = Task.Run(() => work(claim.Fencing, ended.Token), CancellationToken.None);
            while (!working.IsCompleted && !ended.IsCancellationRequested)
            {
                await Task.WhenAny(working, Task.Delay(RenewInterval, Calls.Clock, ended.Token)).ConfigureAwait(false);
                if (!working.IsCompleted && !ended.IsCancellationRequested)
                {
                    var now = await AskAsync(checkpoint, RenewTimeout, CancellationToken.None).ConfigureAwait(false);
                    if (now.Standing == Standing.Own && now.Fencing == claim.Fencing)
                        lost.CancelAfter(Left(last = now));
                    else if (now.Standing != Standing.Unknown)
                        Lose("somebody has taken it away");
                }
            }

            await ((Task)working).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return lost.IsCancellationRequested && !cancel.IsCancellationRequested && !working.IsFaulted ? null : working;
        }
        finally
        {
            client.ConnectionChanged -= OnConnectionChanged;
            lost.CancelAfter(Timeout.InfiniteTimeSpan);
        }

        void OnConnectionChanged(object? sender, ConnectionChangedEventArgs changed) => Lose($"the connection changed: {changed.Reason}");

        void Lose(string reason)
        {
            why = reason;
            _ = lost.CancelAsync();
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
    private async Task GiveUpAsync(CheckpointHandle checkpoint)
    {
        var began = Calls.Clock.GetTimestamp();
        while (_mayOwn && client.Status == ConnectionStatus.Connected && Calls.Clock.GetElapsedTime(began) < Calls.Timeout)
        {
            var call = Calls.Make(new SessionProtocol.Change(checkpoint.Id, new ContentOp.DeleteEphemeral(default, [section])), GiveUpTimeout);
            var answer = await Calls.RunAsync(call, CancellationToken.None).ConfigureAwait(false);
            _mayOwn = answer.Status is AisStatus.TryAgain or AisStatus.Timeout or AisStatus.Unavailable;
            if (_mayOwn)
                await Task.Delay(Pause, Calls.Clock).ConfigureAwait(false);
        }
    }

    /// <param name="Lease">For how long the host was sure of the cluster, less the drift of its clock.</param>
    private sealed record Claim(Standing Standing, long Fencing = 0, TimeSpan Lease = default, long AskedAt = 0);
}
