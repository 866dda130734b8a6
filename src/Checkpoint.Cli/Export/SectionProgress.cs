using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Export;

/// <summary>How far an export or import is: one line on standard error that rewrites itself, on a terminal only, and is gone at the end.</summary>
public sealed class SectionProgress(Terminal terminal, int checkpoints) : IExportProgress, IDisposable
{
    internal const string ClearLine = "\r\e[K";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private int _checkpoint;
    private long _sections;
    private long _bytes;
    private long? _shownAt;

    public void BeginCheckpoint()
    {
        _checkpoint++;
        Show();
    }

    public void AddSection(long bytes)
    {
        _sections++;
        AddBytes(bytes);
    }

    public void AddBytes(long bytes)
    {
        _bytes += bytes;
        Show();
    }

    public void Dispose()
    {
        if (_shownAt is not null)
            terminal.Error.Write(ClearLine);
    }

    private void Show()
    {
        if (!terminal.ErrorIsTerminal || (_shownAt is { } shownAt && terminal.Clock.GetElapsedTime(shownAt) < Interval))
            return;
        _shownAt = terminal.Clock.GetTimestamp();
        terminal.Error.Write($"{ClearLine}[{_checkpoint}/{checkpoints}] {_sections} sections, {SizeText.Of(_bytes)} ...");
    }
}
