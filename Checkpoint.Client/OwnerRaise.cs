using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>Raises the retention and the limits of an open checkpoint as its open asks, and retries until that is done.</summary>
internal sealed class OwnerRaise(ICheckpointClient client, ICheckpoint opened, CheckpointAttributes wanted, Action<string> warn)
{
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private readonly LimitSet _limits = wanted.ToLimits().ToLimitSet();
    private bool _hasRetention;
    private AisStatus _lastWarned = AisStatus.Ok;

    /// <summary>Whether the handle may ask for the checkpoint's status.</summary>
    public bool MayRead { get; init; } = true;

    /// <summary>Is asked before a warning that the checkpoint keeps a longer retention; null always warns.</summary>
    public IgnoredRetentions? Ignored { get; init; }

    private LimitSet Present => opened.Attributes.ToLimits().ToLimitSet();

    public static TimeProvider ClockOf(ICheckpointClient client) => client.Unwrap()?.Options.Clock ?? TimeProvider.System;

    /// <summary>Ends after the first attempt. If that throws, the checkpoint is closed.</summary>
    public async ValueTask<ICheckpoint> RunAsync(CancellationToken cancel)
    {
        try
        {
            await StartAsync(cancel).ConfigureAwait(false);
            return opened;
        }
        catch
        {
            await opened.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async ValueTask StartAsync(CancellationToken cancel)
    {
        foreach (var limit in Present.Above(_limits))
            warn($"Checkpoint '{opened.Name}' keeps {limit.Name} {limit.Value}, not {limit.Other}, because limits are never lowered.");
        var isOver = await AttemptAsync(cancel).ConfigureAwait(false);
        if (!isOver)
            _ = RetryAsync();
    }

    private async Task RetryAsync()
    {
        using var polling = CallSpan.Suppress();
        var isOver = false;
        while (!isOver)
        {
            await Task.Delay(RetryInterval, ClockOf(client)).ConfigureAwait(false);
            isOver = await AttemptAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <returns>False if a later attempt can do more.</returns>
    private async ValueTask<bool> AttemptAsync(CancellationToken cancel)
    {
        try
        {
            if (!_hasRetention)
                await RaiseRetentionAsync(cancel).ConfigureAwait(false);
            _hasRetention = true;
            if (!Present.Covers(_limits))
                await RaiseLimitsAsync(cancel).ConfigureAwait(false);
            return true;
        }
        catch (CheckpointException gone) when (gone.Status is AisStatus.BadHandle or AisStatus.NotExist)
        {
            return true; // The handle is closed or the checkpoint deleted, so nothing is left to raise.
        }
        catch (CheckpointException refused)
        {
            var mayPass = refused.Status.IsOutageOrShortage();
            if (refused.Status != _lastWarned)
                WarnOf(refused, mayPass);
            _lastWarned = refused.Status;
            return !mayPass;
        }
    }

    private async ValueTask RaiseLimitsAsync(CancellationToken cancel)
    {
        var changes = string.Join(", ", LimitChanges());
        await opened.RaiseLimitsAsync(wanted.ToLimits(), cancel).ConfigureAwait(false);
        TellRaised(changes);
    }

    private async ValueTask RaiseRetentionAsync(CancellationToken cancel)
    {
        var present = await RetentionAsync(cancel).ConfigureAwait(false);
        var (has, wants) = (AisTime.FromTimeSpan(present), AisTime.FromTimeSpan(wanted.Retention));
        var isNamed = wanted.NamedRetention is not null;
        if (RetentionRaise.IsDue(has, isNamed ? wants : null))
        {
            var raising = await RetentionRaise.OpenAsync(client, opened, cancel).ConfigureAwait(false);
            await using (raising.ConfigureAwait(false))
                await raising.SetRetentionAsync(wanted.Retention, cancel).ConfigureAwait(false);
            var change = $"Retention from {ModelConversions.RetentionText(present)} to {ModelConversions.RetentionText(wanted.Retention)}";
            if (isNamed)
                TellRaised(change);
            else
                TellFormerDefault(change);
        }
        else if (isNamed && wants < has && Ignored?.IsNews(opened, wanted.Retention) != false)
        {
            warn($"Checkpoint '{opened.Name}' keeps Retention {ModelConversions.RetentionText(present)}, not {wanted.Retention}. "
                + "Shorten it with 'checkpoint retention'.");
        }
    }

    /// <summary>A collocated checkpoint has no status while it lacks an active replica.</summary>
    private async ValueTask<TimeSpan> RetentionAsync(CancellationToken cancel) => wanted.Flags.IsCollocated() || !MayRead
        ? (await client.DescribeAsync(opened.Name, cancel).ConfigureAwait(false)).Retention
        : (await opened.GetStatusAsync(cancel).ConfigureAwait(false)).Attributes.Retention;

    /// <summary>The program has not asked for this raise, so it is told even if it has no log.</summary>
    private void TellFormerDefault(string change)
    {
        var tell = client.Unwrap()?.Raised ?? warn;
        tell($"Raised {change} for checkpoint '{opened.Name}', because one hour was the default of 0.9.");
    }

    private IEnumerable<string> LimitChanges() =>
        _limits.Above(Present).Select(limit => $"{limit.Name} from {limit.Other} to {limit.Value}");

    private void TellRaised(string changes) =>
        client.Unwrap()?.Raised?.Invoke($"Raised {changes} for checkpoint '{opened.Name}'.");

    private void WarnOf(CheckpointException refused, bool mayPass)
    {
        var changes = LimitChanges().ToList();
        if (!_hasRetention)
            changes.Add(wanted.NamedRetention is { } named ? $"Retention to {ModelConversions.RetentionText(named)}" : "Retention");
        var next = mayPass ? "It is used as it is until a retry succeeds" : "It is used as it is";
        warn($"Could not raise {string.Join(", ", changes)} for checkpoint '{opened.Name}': {refused.Reason}. {next}.");
    }
}
