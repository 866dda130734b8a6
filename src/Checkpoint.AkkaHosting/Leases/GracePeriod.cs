using System.Text;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>
/// A checkpoint that was just created, imported or restored may lack reservations whose owners still hold their leases. Each such event
/// begins an epoch, and no lease is granted until a node has known that epoch for a whole timeout. The node records this for the others.
/// </summary>
internal sealed class GracePeriod(ICheckpoint leases, string epoch, TimeSpan length, TimeProvider clock)
{
    private readonly SectionId _record = new($"grace-ended/{(long)length.TotalMilliseconds}");
    private readonly byte[] _epoch = Encoding.UTF8.GetBytes(epoch);
    private readonly long _began = clock.GetTimestamp();
    private volatile bool _isRecorded;

    /// <summary>It is zero or less once the period has ended.</summary>
    public TimeSpan Left => _isRecorded ? TimeSpan.Zero : length - clock.GetElapsedTime(_began);

    public static string EpochOf(SectionPosition written) => $"{written.Incarnation}/{Sequences.ViewOf(written.Sequence)}";

    public async Task ReadAsync()
    {
        var found = await leases.TryReadSectionAsync(_record).ConfigureAwait(false);
        _isRecorded = found is not null && found.Data.Span.SequenceEqual(_epoch);
    }

    /// <summary>Learns of the period's end from the other nodes, or tells them.</summary>
    public async Task ShareAsync()
    {
        if (!_isRecorded)
            await ReadAsync().ConfigureAwait(false);
        if (_isRecorded || Left > TimeSpan.Zero)
            return;

        // A stored checkpoint may have a retention of one hour, after which an application that was stopped would wait again.
        await leases.SetRetentionAsync(Timeout.InfiniteTimeSpan).ConfigureAwait(false);
        await leases.SetAsync(_record, _epoch).ConfigureAwait(false);
    }
}
