using System.Diagnostics;
using System.Globalization;

namespace Checkpoint.Trials.Relays;

/// <summary>One run of <c>ring.c</c>, behind a relay.</summary>
internal sealed class RingWriter : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly Process _process;
    private readonly Task _reading;
    private TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _slowest;

    public RingWriter(string program, TrialHost relay)
    {
        var start = new ProcessStartInfo(program, [relay.Name]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.Environment["CHECKPOINT_SOCKET"] = relay.Socket;
        _process = Process.Start(start)!;
        _reading = ReadAsync(relay.Name);
    }

    public int Writes { get; private set; }

    /// <summary>The slowest write since the last call.</summary>
    public TimeSpan TakeSlowest() => TimeSpan.FromMicroseconds(Interlocked.Exchange(ref _slowest, 0));

    /// <summary>Waits for a write to each of its checkpoints.</summary>
    public async Task ProgressAsync(CancellationToken cancel)
    {
        for (var left = 2; left > 0; left--)
            await await Task.WhenAny(_reading, _written.Task).WaitAsync(Limit, TimeProvider.System, cancel);
    }

    public Task EndAsync()
    {
        _process.StandardInput.Close();
        return _reading;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    private async Task ReadAsync(string relay)
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (!long.TryParse(line, CultureInfo.InvariantCulture, out var microseconds))
                throw new TrialException($"the writer at {relay}: {line}");
            Writes++;
            if (microseconds > Volatile.Read(ref _slowest))
                Volatile.Write(ref _slowest, microseconds);
            Interlocked.Exchange(ref _written, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }

        await _process.WaitForExitAsync();
        if (_process.ExitCode != 0)
            throw new TrialException($"the writer at {relay} has exited with {_process.ExitCode}");
    }
}
