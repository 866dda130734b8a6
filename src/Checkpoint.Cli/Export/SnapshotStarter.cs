using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using Checkpoint.Client;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Export;

/// <summary>Has a host take the snapshot of a checkpoint. If the host is still copying that checkpoint, it waits.</summary>
internal sealed class SnapshotStarter(Invocation invocation, HostLink link)
{
    /// <summary>In nanoseconds, unless the user gives a timeout. A large checkpoint takes longer to copy than the default one.</summary>
    private const long CatchUpLimit = 600 * AisTime.NanosecondsPerSecond;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private bool _hasWaited;

    /// <returns>Null if no checkpoint has that name any more.</returns>
    /// <exception cref="UnreadableException">The host has quarantined its replica.</exception>
    /// <exception cref="CliFailure">The host has not caught up in time.</exception>
    public async Task<(ReadSnapshot Request, SnapshotChunk Chunk)?> StartAsync(CheckpointRow row, CancellationToken cancel)
    {
        var budget = invocation.Budget.AtLeast(invocation.HasOwnTimeout ? 0 : CatchUpLimit);
        using var wait = budget.Spend();
        var request = RequestFor(row.Incarnation, row.Flags);
        while (true)
        {
            if (await TryReadAsync(request, cancel) is { } chunk)
                return (request, chunk);
            var present = link.IsMirror ? null : await link.CallAsync(client => client.TryShowAsync(row.Name, cancel), cancel);
            if (present is null)
                return null;
            if (present.SetAside)
                throw await QuarantineOfAsync(row.Name, present.Incarnation, cancel);
            if (wait.Left == 0)
                throw NotCaughtUp(row.Name, budget.Total);
            if (present.Incarnation == request.Incarnation)
                await PauseAsync(row.Name, cancel);

            // The checkpoint may have been deleted and created again since it was listed.
            request = RequestFor(present.Incarnation, present.Attributes.Flags);
        }
    }

    private static ReadSnapshot RequestFor(IncarnationId incarnation, CreationFlags flags) =>
        new(incarnation, 0, Synchronizes: !flags.IsSynchronous());

    /// <returns>Null if the host's replica is incomplete, quarantined or gone.</returns>
    private async Task<SnapshotChunk?> TryReadAsync(ReadSnapshot request, CancellationToken cancel)
    {
        try
        {
            return await link.AskAsync<SnapshotChunk>(request, cancel);
        }
        catch (CheckpointException refused) when (refused.Status is AisStatus.BadOperation or AisStatus.NotExist)
        {
            return null;
        }
    }

    /// <summary>A host gets a new replica only at the next view change, so waiting would not help.</summary>
    private async Task<UnreadableException> QuarantineOfAsync(CheckpointName name, IncarnationId incarnation, CancellationToken cancel)
    {
        var compared = await link.CompareAsync(incarnation, cancel);
        var holders = (compared?.Replicas ?? []).Where(replica => replica.Digest is not null).Select(replica => replica.NodeName).ToList();
        return holders.Count == 0
            ? new(AisStatus.Library, $"{name} is quarantined: no host has its content", isLost: true)
            : new(AisStatus.Library, $"{name} is quarantined at {link.HostName}, but not at {string.Join(", ", holders)}", isLost: false);
    }

    private CliFailure NotCaughtUp(CheckpointName name, long waited) => CliFailure.Refused(
        AisStatus.TryAgain,
        $"{link.HostName} is catching up, and has not copied {name} within {DurationText.Of(waited)}",
        "use a host that 'checkpoint status' shows as ready, or give more time with --timeout");

    private Task PauseAsync(CheckpointName name, CancellationToken cancel)
    {
        var terminal = invocation.Terminal;
        if (!_hasWaited && !invocation.Json)
        {
            var clear = terminal.ErrorIsTerminal ? SectionProgress.ClearLine : "";
            terminal.Error.WriteLine($"{clear}checkpoint: note: {link.HostName} is catching up; waiting until it has copied {name}");
        }

        _hasWaited = true;
        return Task.Delay(Pause, terminal.Clock, cancel);
    }
}
