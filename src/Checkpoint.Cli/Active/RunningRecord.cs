using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Checkpoint.Client;

namespace Checkpoint.Cli.Active;

/// <summary>
/// A section that says "this leader's program may be running". The leadership can pass on before its holder knows, for example when the
/// host dies. So a leader writes this record before it starts its program and deletes it when nothing is left, and a successor that finds
/// one waits:
/// <list type="bullet">
/// <item>on the same machine until the record's <em>beacon</em> is closed, a listening socket that the old leader holds while its program may run;</item>
/// <item>on another machine for one lease, after which the old leader has killed its program.</item>
/// </list>
/// </summary>
/// <param name="beacon">This leader's.</param>
internal sealed class RunningRecord(CheckpointClient client, string name, Socket beacon, Terminal terminal)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>The default lease. A host reports only the remainder of its lease, which can be short.</summary>
    private static readonly TimeSpan LeaseMin = TimeSpan.FromMilliseconds(500);

    /// <summary>The record of a name that is never used again must not stay forever.</summary>
    private static readonly TimeSpan TimeToLive = TimeSpan.FromDays(7), RenewInterval = TimeSpan.FromHours(1);

    private static readonly TimeSpan DeleteTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Identifies the machine and the network namespace, since abstract sockets are local to a namespace.</summary>
    private readonly string _machine = $"{File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()}/{new FileInfo("/proc/self/ns/net").LinkTarget}";

    /// <summary>The prefix 0xff is invalid in UTF-8, so this id cannot collide with a name.</summary>
    private readonly SectionId _id = new([0xff, .. SHA256.HashData(Encoding.UTF8.GetBytes(name))]);

    private ICheckpoint? _checkpoint;

    /// <summary>The longest that the host has granted.</summary>
    public TimeSpan Lease { get; private set; } = LeaseMin;

    private byte[] Own => Encoding.UTF8.GetBytes($"{_machine} {beacon.LocalEndPoint!.ToString()![1..]}");

    public static Socket NewBeacon()
    {
        var beacon = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        beacon.Bind(new UnixDomainSocketEndPoint($"\0checkpoint-run-{Guid.NewGuid():N}"));
        beacon.Listen(1);
        return beacon;
    }

    /// <summary>Returns when the previous leader's program is gone and the record is this leader's.</summary>
    public async Task TakeAsync(CancellationToken lost)
    {
        var (since, isSaid) = (Posix.Uptime, false);
        await ActiveCheckpoint.UntilAsync(client, Pause, async checkpoint =>
        {
            _checkpoint = checkpoint;
            if (await client.OwnerAsync(checkpoint, ActiveNames.SectionOf(name), lost) is not { IsAsker: true } owned)
                return false;
            Lease = TimeSpan.FromTicks(Math.Max(Lease.Ticks, AisTime.ToTimeSpan(owned.Lease).Ticks));
            if (await checkpoint.TryReadSectionAsync(_id, cancel: lost) is not { } found)
                return await checkpoint.TryCreateSectionAsync(_id, Own, Expiration(), lost);
            if (IsOwn(found) || WhatToAwait(found, Posix.Uptime - since) is not { } awaited)
                return await checkpoint.TrySetAsync(_id, Own, found.Position, Expiration(), lost);
            if (!isSaid)
                terminal.Log($"waiting for the end of the previous leader's {awaited}");
            isSaid = true;
            return false;
        }, lost);
    }

    /// <summary>Keeps the record from expiring until the program has ended, then withdraws it.</summary>
    public async Task KeepUntilAsync(Task ended)
    {
        while (true)
        {
            await ended.WaitAsync(RenewInterval, terminal.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCompleted)
                break;
            await ChangeOwnAsync((checkpoint, position, cancel) => checkpoint.TrySetExpirationAsync(_id, Expiration(), position, cancel));
        }

        Posix.StopListening((int)beacon.Handle);
        await ChangeOwnAsync((checkpoint, position, cancel) => checkpoint.TryDeleteSectionAsync(_id, position, cancel));
    }

    /// <returns>Null when the beacon cannot be asked.</returns>
    private static bool? IsOpen(string beacon)
    {
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint($"\0{beacon}"));
            return true;
        }
        catch (SocketException fault)
        {
            return fault.SocketErrorCode switch { SocketError.ConnectionRefused => false, SocketError.WouldBlock => true, _ => null };
        }
    }

    /// <returns>Null when the program of that record is gone.</returns>
    private string? WhatToAwait(SectionContent record, TimeSpan waited) =>
        (Encoding.UTF8.GetString(record.Data.Span).Split(' ') is [var machine, { Length: < 100 } other] && machine == _machine ? IsOpen(other) : null) switch
        {
            true => "program on this machine",
            null when waited <= Lease => "lease",
            _ => null,
        };

    private async Task ChangeOwnAsync(Func<ICheckpoint, SectionPosition, CancellationToken, ValueTask<bool>> change)
    {
        using var late = new CancellationTokenSource(DeleteTimeout, terminal.Clock);
        try
        {
            if (client.Status == ConnectionStatus.Connected && await _checkpoint!.TryReadSectionAsync(_id, cancel: late.Token) is { } found && IsOwn(found))
                await change(_checkpoint, found.Position, late.Token);
        }
        catch (Exception fault) when (fault is CheckpointException or OperationCanceledException)
        {
            // The record stays as it is: a successor waits needlessly for one lease at most, and the next renewal comes in time.
        }
    }

    private bool IsOwn(SectionContent record) => record.Data.Span.SequenceEqual(Own);

    private DateTimeOffset Expiration() => terminal.Clock.GetUtcNow() + TimeToLive;
}
