using Akka.Coordination;

namespace Checkpoint.Trials.Leases;

/// <summary>Keeps asking for a lease, and records when CheckLease was true, by the monotonic clock that all processes share.</summary>
internal sealed class Contender
{
    private readonly List<(long From, long To)> _periods = [];
    private readonly TaskCompletionSource _released = new();
    private readonly Lease _lease;
    private readonly Task _asking;
    private volatile bool _holds;

    public Contender(Lease lease)
    {
        _lease = lease;
        _asking = AskAsync();
        new Thread(Record) { IsBackground = true }.Start();
    }

    public bool Holds => _holds;

    /// <summary>Two timestamps for each period.</summary>
    public string Periods
    {
        get
        {
            lock (_periods)
                return string.Join(' ', _periods.Select(period => $"{period.From} {period.To}"));
        }
    }

    public async Task<bool> ReleaseAsync()
    {
        _released.SetResult();
        await _asking;
        return await _lease.Release();
    }

    private async Task AskAsync()
    {
        while (!_released.Task.IsCompleted)
        {
            try
            {
                await _lease.Acquire(lost => Console.WriteLine(lost.Message));
            }
            catch (LeaseException failure)
            {
                Console.WriteLine(failure.Message);
            }

            await Task.Delay(Wait.Interval, TimeProvider.System);
        }
    }

    /// <summary>A period begins after its first check and ends before its last, so that a pause of this thread cannot prolong it.</summary>
    private void Record()
    {
        while (_holds || !_asking.IsCompleted)
        {
            var before = Stopwatch.GetTimestamp();
            var holds = _lease.CheckLease();
            var after = Stopwatch.GetTimestamp();
            lock (_periods)
            {
                if (holds && _holds)
                    _periods[^1] = (_periods[^1].From, before);
                else if (holds)
                    _periods.Add((after, after));
            }

            _holds = holds;
            _asking.Wait(1);
        }
    }
}
