namespace Checkpoint.Trials.Writers;

/// <summary>The writer in .NET. It makes one write at a time into a <see cref="NumberRing"/>, and repeats no call.</summary>
public sealed class NumberedWriter(CheckpointClient client, ICheckpoint checkpoint, NumberRing ring, TrialReport report)
    : Writer(ring.Name, report), IAsyncDisposable
{
    private const int CheckEvery = 256;

    private static readonly TimeSpan WritePause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan NamePause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(0.5);

    private readonly GapMeter _meter = new();
    private readonly CancellationTokenSource _abort = new();
    private volatile bool _isOver;
    private Task _work = Task.CompletedTask;

    public override string HostName => client.HostName;

    public NumberRing Ring => ring;

    /// <summary>It also opens and closes other checkpoints all the time.</summary>
    public bool OpensNames { get; init; }

    /// <summary>Its first failed write is its last, so that its numbers have no hole.</summary>
    public bool StopsAtError { get; init; }

    public void Start() => _work = Task.WhenAll(WriteAsync(), OpensNames ? OpenAndCloseAsync() : Task.CompletedTask);

    public override Task<Gap> TakeGapAsync() => Task.FromResult(_meter.Take());

    public override async Task EndAsync()
    {
        _isOver = true;
        await _work;
        await CheckAsync("last-read");
    }

    /// <summary>Does not wait for the answer to a call, since the hosts may be gone.</summary>
    public ValueTask DisposeAsync() => _abort.EndAsync(_work);

    private async Task WriteAsync()
    {
        for (var number = ring.Start + 1; !_isOver; number++)
        {
            var asked = Stopwatch.GetTimestamp();
            var status = await CallAsync("write", async () => await checkpoint.WriteAsync(ring.VectorOf(number), _abort.Token));
            ring.Wrote(number, status, asked);
            if (status == AisStatus.Ok)
                _meter.Acknowledged();
            else if (StopsAtError)
                return;
            if (number % CheckEvery == 0)
                await CheckAsync("read");
            await Task.Delay(WritePause, TimeProvider.System, _abort.Token);
        }
    }

    private Task<AisStatus> CheckAsync(string call) => CallAsync(call, async () =>
    {
        var cells = await ring.ReadAsync(checkpoint, _abort.Token);
        if (ring.FaultIn(cells) is { } fault)
            Report.Fault(fault);
    });

    private async Task OpenAndCloseAsync()
    {
        for (var number = 1; !_isOver; number++)
        {
            var name = $"safCkpt={Name}-{number % 8}";
            ICheckpoint? opened = null;
            await CallAsync("open", async () => opened = await client.OpenOrCreateAsync(name, checkpoint.Attributes, cancel: _abort.Token));
            if (opened is not null)
                await CallAsync("close", async () => await opened.CloseAsync(_abort.Token));
            await Task.Delay(NamePause, TimeProvider.System, _abort.Token);
        }
    }

    private async Task<AisStatus> CallAsync(string call, Func<Task> ask)
    {
        var since = Stopwatch.StartNew();
        try
        {
            await ask();
            if (call is "open" or "close" && since.Elapsed > Slow)
                WasSlow(call, since.Elapsed.TotalSeconds);
            return AisStatus.Ok;
        }
        catch (CheckpointException failure)
        {
            Failed(new FailedCall(call, failure.Status, since.Elapsed.TotalSeconds, failure.Message));
            return failure.Status;
        }
    }
}
