using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using TakeoverRow = Checkpoint.Protocol.SessionProtocol.TakeoverRow;

namespace Checkpoint.Actors.Replication;

/// <summary>The last takeovers as this host saw them, for an operator. Any thread may add what it sees, and read.</summary>
public sealed class TakeoverLog
{
    public const int KeptMax = 32;

    private readonly Lock _gate = new();
    private readonly LinkedList<(TakeoverRow Row, long HeardAt)> _rows = [];
    private volatile bool _wantsWrite;
    private volatile bool _wantsOpen;

    /// <summary>Is given a line for the log at the first write and at the first open; it must not block.</summary>
    internal Action<string> Told { get; set; } = _ => { };

    /// <param name="heardAt">The last word of the host that went, by this host's monotonic clock; the row's times count from there.</param>
    internal void Add(TakeoverRow row, long heardAt)
    {
        lock (_gate)
        {
            _rows.AddLast((row, heardAt));
            if (_rows.Count > KeptMax)
                _rows.RemoveFirst();
            _wantsWrite = _wantsOpen = true;
        }
    }

    /// <summary>A call of a client ended well: the first write and the first open after a takeover belong to it.</summary>
    public void Answered(CallKind kind, long now)
    {
        var isWanted = kind switch
        {
            CallKind.Open => _wantsOpen,
            CallKind.Write or CallKind.Set or CallKind.Overwrite or CallKind.SectionCreate => _wantsWrite,
            _ => false,
        };
        if (!isWanted)
            return;
        lock (_gate)
        {
            var view = _rows.Last!.Value.Row.View; // It may be without several hosts.
            for (var at = _rows.Last; at?.Value.Row.View == view; at = at.Previous)
            {
                var (row, heardAt) = at.Value;
                if ((kind == CallKind.Open ? row.Opened : row.Written) is not null)
                    continue; // Another thread was first.
                at.Value = (kind == CallKind.Open ? row with { Opened = now - heardAt } : row with { Written = now - heardAt }, heardAt);
                Told($"view {view}: first {(kind == CallKind.Open ? "open" : "write")} {(now - heardAt) / AisTime.NanosecondsPerMillisecond} ms after the last message from {row.Without}");
            }

            (_wantsWrite, _wantsOpen) = (_rows.Last.Value.Row.Written is null, _rows.Last.Value.Row.Opened is null);
        }
    }

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<TakeoverRow> Read()
    {
        lock (_gate)
            return [.. _rows.Select(entry => entry.Row)];
    }
}
