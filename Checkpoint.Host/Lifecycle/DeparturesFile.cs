using System.Globalization;
using Akka.Event;
using Checkpoint.Actors.Replication;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// Carries <see cref="Departures"/> from one run of a host to the next, as two lines: the count and the reason. A file that cannot be
/// used costs at most a probation, so it never stops a host. Thread-safe.
/// </summary>
public sealed class DeparturesFile : IDisposable
{
    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly ILoggingAdapter _log;
    private readonly ITimer _clearing;
    private bool _hasDeparted;

    public DeparturesFile(string path, ILoggingAdapter log, TimeProvider clock)
    {
        _path = path;
        _log = log;
        _clearing = clock.CreateTimer(_ => Change(_ => Departures.None), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Try(Read);
    }

    public Departures Current { get; private set; } = Departures.None;

    public void OnProbationEnded() => Change(departures => departures.AfterProbation());

    public void OnJoined() => _clearing.Change(Departures.ClearedAfter, Timeout.InfiniteTimeSpan);

    public void OnEvicted() => Change(departures => departures.AfterEviction(), isDeparture: true);

    public void OnFoundSlow(string reason) => Change(departures => departures.AfterLeave(reason), isDeparture: true);

    /// <summary>An operator's stop is the way to end a probation by hand.</summary>
    public void OnStopped()
    {
        lock (_gate)
        {
            _hasDeparted = true;
            Write(Departures.None);
        }
    }

    public void Dispose() => _clearing.Dispose();

    /// <summary>A run can learn of its end in several ways, and counts once.</summary>
    private void Change(Func<Departures, Departures> change, bool isDeparture = false)
    {
        lock (_gate)
        {
            if (_hasDeparted)
                return;
            _hasDeparted = isDeparture;
            Write(change(Current));
        }
    }

    private void Read()
    {
        if (!File.Exists(_path))
            return;
        if (new FileInfo(_path).Length == 0)
        {
            // A full disk has taken the file, but not its lines.
            Current = Departures.None.AfterLeave("its disk could not be written");
            return;
        }

        if (File.ReadAllLines(_path) is not [var count, var reason])
            throw new FormatException("it does not have two lines");
        Current = new(int.Parse(count, NumberStyles.None, CultureInfo.InvariantCulture), reason);
    }

    private void Write(Departures next)
    {
        if (next == Departures.None)
            Try(() => File.Delete(_path));
        else if (next != Current)
            Try(() => File.WriteAllLines(_path, [next.Count.ToString(CultureInfo.InvariantCulture), next.Reason.ReplaceLineEndings(" ")]));
        Current = next;
    }

    private void Try(Action access)
    {
        try
        {
            access();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException or OverflowException)
        {
            _log.Warning("{0}, which decides this host's probation, cannot be used: {1}", _path, e.Message);
        }
    }
}
