using Akka.Actor.Setup;
using Akka.Event;
using Checkpoint.Host.Configuration;

namespace Checkpoint.Host.Logging;

/// <summary>
/// Where a host's lines go: standard output, and a file if one is named. A disk that is full, and an output that is closed or stuck, cost
/// lines, never the host; each of the two says what became of the other.
/// </summary>
public sealed class LineLog : IHostLog
{
    /// <summary>A named pipe without a reader, or a file system that is away, would hold the open for ever.</summary>
    private static readonly TimeSpan OpenPatience = TimeSpan.FromSeconds(2);

    private readonly LineQueue _output;
    private readonly LogFile? _file;
    private readonly LineQueue? _fileLines;

    /// <summary>As the host's options say; the file's directory is made.</summary>
    /// <exception cref="IOException">The file cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public static LineLog Open(HostOptions options, LineQueue output, TimeProvider clock) => Open(options.NodeName, options.Log, output, clock);

    /// <inheritdoc cref="Open(HostOptions, LineQueue, TimeProvider)"/>
    public static LineLog Open(string nodeName, LogOptions options, LineQueue output, TimeProvider clock)
    {
        var file = options.File.Length == 0 ? null : options.File;
        if (file is not null)
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        return new LineLog(nodeName, output, file, options.FileSizeMaxBytes, clock);
    }

    /// <param name="output">Not disposed of.</param>
    /// <param name="path">The file, or null for none.</param>
    /// <exception cref="IOException">The file cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public LineLog(string nodeName, LineQueue output, string? path, long sizeMaxBytes, TimeProvider clock)
    {
        (NodeName, _output, Clock) = (nodeName, output, clock);
        if (path is null)
            return;

        _file = new LogFile(path, sizeMaxBytes);
        try
        {
            Task.Run(_file.Open).WaitAsync(OpenPatience, clock).GetAwaiter().GetResult();
        }
        catch (TimeoutException e)
        {
            throw new IOException($"it does not open within {OpenPatience.TotalSeconds:0.#} s", e);
        }

        _fileLines = new LineQueue($"the log file {path}", _file, clock)
        {
            Format = output.Format == LogFormat.Systemd ? LogFormat.Plain : output.Format, // Nobody adds the time to a file's lines.
            Told = text => _output.Write(LogLine.Own(clock.GetUtcNow(), text), urgent: true),
        };
        _output.Told = text => _fileLines.Write(LogLine.Own(clock.GetUtcNow(), text), urgent: true);
    }

    public string NodeName { get; }

    public TimeProvider Clock { get; }

    public Setup Setup => new LineLogSetup(this);

    public void Write(LogEvent logged) => Write(LogLine.Of(logged, NodeName));

    /// <param name="urgent">See <see cref="LineQueue.Write(string, bool)"/>.</param>
    public void Write(LogLine line, bool urgent = false)
    {
        _output.Write(line, urgent);
        _fileLines?.Write(line, urgent);
    }

    /// <summary>See <see cref="LogFile.Reopen"/>.</summary>
    public void Reopen() => _file?.Reopen();

    /// <summary>Tries to get out what waits, for a bounded time.</summary>
    public void Dispose()
    {
        _output.Told = null;
        _fileLines?.Dispose();
        _fileLines?.Flush(StandardLines.Patience);
        _output.Flush(StandardLines.Patience);
    }
}

/// <summary>Hands a host's log to the logger that Akka makes by its class name.</summary>
public sealed class LineLogSetup(LineLog log) : Setup
{
    public LineLog Log { get; } = log;
}
