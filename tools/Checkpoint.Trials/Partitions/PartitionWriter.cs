using System.Diagnostics;
using Checkpoint.Client;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Partitions;

/// <summary>A program on one host's machine that overwrites its own section with 1, 2, 3 ..., one update at a time.</summary>
public sealed class PartitionWriter(TrialHost host, CheckpointName name) : IAsyncDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private readonly GapMeter _gaps = new();
    private readonly CancellationTokenSource _over = new();
    private readonly Lock _gate = new();
    private readonly List<(long Asked, long Answered)> _acknowledged = [];
    private Task _work = Task.CompletedTask;

    public string Name => host.Name;

    public SectionId Section { get; } = new(host.Name);

    /// <summary>The highest number that was acknowledged.</summary>
    public long Last { get; private set; }

    /// <exception cref="CheckpointException">There is no service.</exception>
    public async Task StartAsync(CancellationToken cancel)
    {
        var client = await CheckpointClient.ConnectAsync(
            new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Socket, ClientName = $"trial-{host.Name}", CallTimeout = CallTimeout }, cancel);
        for (var since = Stopwatch.StartNew(); ;)
        {
            try
            {
                var handle = await client.OpenOrCreateAsync(name, cancel: cancel);
                await handle.SetAsync(Section, BitConverter.GetBytes(0L), cancel: cancel);
                _work = WriteAsync(client, handle);
                return;
            }
            catch (CheckpointException slow) when (slow.Status is AisStatus.TryAgain or AisStatus.Timeout && since.Elapsed < StartPatience)
            {
                // The first calls of a new host may outlast the short timeout. Both are safe to repeat.
            }
        }
    }

    /// <summary>Updates that were both asked for and acknowledged between two times of <see cref="Stopwatch"/>.</summary>
    public int CountBetween(long from, long to)
    {
        lock (_gate)
            return _acknowledged.Count(one => one.Asked > from && one.Answered < to);
    }

    /// <summary>The longest time without an acknowledged update, since the last call of this.</summary>
    public TimeSpan TakeGap() => _gaps.Take().Longest;

    public async Task EndAsync()
    {
        await _over.CancelAsync();
        await _work;
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _over.Dispose();
    }

    private async Task WriteAsync(CheckpointClient client, ICheckpoint handle)
    {
        await using var _ = client;
        for (var number = 1L; !_over.IsCancellationRequested; number++)
        {
            var asked = Stopwatch.GetTimestamp();
            try
            {
                await handle.OverwriteAsync(Section, BitConverter.GetBytes(number), CancellationToken.None);
                Last = number;
                _gaps.Acknowledged();
                lock (_gate)
                    _acknowledged.Add((asked, Stopwatch.GetTimestamp()));
            }
            catch (CheckpointException busy) when (busy.Status is AisStatus.TryAgain or AisStatus.Timeout or AisStatus.Unavailable)
            {
                // Part of what a cut network does; what was acknowledged is looked for at the end.
            }

            await Task.Delay(Pause, TimeProvider.System, CancellationToken.None);
        }
    }
}
