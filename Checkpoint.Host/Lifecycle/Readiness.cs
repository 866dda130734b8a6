using Akka.Event;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// The file <c>ready</c> of one actor system. It is how others hear of a ready host: one that serves does not end for it, and does not leave it out either.
/// <code>
///   no file --Announce--> ready --no service for 3 s--> not-serving      Withdraw: no file, for good
///                           ^-----------it serves------------'
/// </code>
/// </summary>
/// <param name="serves">Is asked every second, at rest too.</param>
public sealed class Readiness(DataDirectory directory, Func<bool> serves, ILoggingAdapter log, TimeProvider clock) : IDisposable
{
    /// <summary>Looks in a row that find no service. Four span 3 s, twice the default time in which a silent host is detected: a takeover is over by then.</summary>
    private const int MissesMax = 4;

    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private ITimer? _looks;
    private int _misses;
    private bool _saysReady;
    private bool _hasWarned;

    /// <summary>Now, or as soon as the file can be written; from then on the file follows the service.</summary>
    public void Announce(string line)
    {
        TrySay(line, isReady: true);
        _looks = clock.CreateTimer(_ => Look(line), null, LookInterval, LookInterval);
    }

    public void Withdraw()
    {
        try
        {
            directory.WithdrawReady();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.Warning("leaving, but the file ready cannot be removed: {0}", e.Message);
        }
    }

    public void Dispose() => _looks?.Dispose();

    private void Look(string line)
    {
        if (!_gate.TryEnter())
            return; // A disk that hangs gets one thread, not one a second.
        try
        {
            _misses = serves() ? 0 : Math.Min(_misses + 1, MissesMax);
            TrySay(line, isReady: _misses < MissesMax);
        }
        finally
        {
            _gate.Exit();
        }
    }

    private void TrySay(string line, bool isReady)
    {
        try
        {
            directory.Retake();
            if (!isReady)
                directory.SuspendReady();
            else if (!_saysReady || !File.Exists(directory.ReadyFile))
                directory.AnnounceReady(line);
            (_saysReady, _hasWarned) = (isReady, false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (!_hasWarned)
                log.Warning("{0}, but the file that says so cannot be written; it is tried again every second: {1}", isReady ? "ready" : "not serving", e.Message);
            _hasWarned = true;
        }
    }
}
