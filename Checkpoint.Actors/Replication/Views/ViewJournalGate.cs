using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// The machine's side of the views' journal: one read or append at a time, tried again after a while. When nobody needs it for long it is read all
/// the same, so that an operator hears of a journal that is away before a change of view needs it.
/// </summary>
internal sealed class ViewJournalGate(MachineContext context, ViewKeeper keeper)
{
    private bool _isReadWanted = true;
    private bool _isBusy;
    private long _proposed;
    private long _failed;
    private long _busySince = long.MinValue;
    private long _notBefore = long.MinValue;
    private long _settledAt = long.MinValue;

    /// <summary>The journal was read at least once.</summary>
    public bool WasRead { get; private set; }

    /// <summary>The last attempt failed, or had no answer.</summary>
    public bool IsAway { get; private set; }

    /// <summary>The next view could not be written, even if reads have worked since.</summary>
    public bool HasFailedAppend => _failed > keeper.Number;

    /// <summary>The newest view that this host knew when it last asked: the journal's answer must have it.</summary>
    public long KnownAtRead { get; private set; }

    /// <summary>The journal has been back for <see cref="MachineOptions.JournalSettling"/>.</summary>
    public bool IsSettled => context.Now >= _settledAt;

    public bool IsBusy => _isBusy || (_notBefore != long.MinValue && context.Now < _notBefore);

    /// <summary>No answer is awaited, and nothing is wanted.</summary>
    public bool IsQuiet => !IsBusy && !_isReadWanted;

    public void WantRead() => _isReadWanted = true;

    public void Append(View row) => Append(row, row.Number - 1);

    /// <param name="after">The number of the journal's newest row.</param>
    public void Append(View row, long after)
    {
        (_isBusy, _busySince, KnownAtRead) = (true, context.Now, keeper.Latest?.Number ?? 0);
        _proposed = row.Number;
        context.Log(MachineOutput.LogLevel.Info, $"proposing {row}");
        context.Out(new MachineOutput.AppendView(row, after));
    }

    public void OnAnswer(bool wasRead)
    {
        if (IsAway)
            _settledAt = context.Now + context.Options.JournalSettling;
        (_isBusy, IsAway) = (false, false);
        WasRead |= wasRead;
        if (!wasRead)
            _isReadWanted = true;
    }

    public Handled OnAway()
    {
        (_isBusy, IsAway) = (false, true);
        _failed = _proposed;
        _isReadWanted = true;
        _notBefore = context.Now + context.Options.JournalRetry;
        return Handled.Yes;
    }

    public void Tick()
    {
        if (_isBusy && context.Now >= _busySince + context.Options.JournalPatience)
        {
            // No answer at all: nothing is known of the outcome, so look.
            (_isBusy, _isReadWanted, IsAway) = (false, true, true);
        }

        _isReadWanted |= _busySince != long.MinValue && context.Now >= _busySince + context.Options.JournalLook;

        if (!_isReadWanted || IsBusy)
            return;
        (_isBusy, _isReadWanted, _busySince) = (true, false, context.Now);
        KnownAtRead = keeper.Latest?.Number ?? 0;
        context.Out(MachineOutput.ReadViews.Instance);
    }
}
