using System.ComponentModel;
using System.Diagnostics;
using Checkpoint.Launcher;

namespace Checkpoint.Cli.Serving;

/// <summary>
/// Supervises the hosts of <c>serve</c>, and keeps the default link pointed at one that is ready.
/// <code>
///   starting --ready line--> ready --killed, evicted, failed--> pause --> starting
///      |                       `--drained or stopped--> stays down
///      `--ends before it was ever ready--> all hosts stop
/// </code>
/// </summary>
internal sealed class ServedHosts(ServeDirectory directory, DefaultLink link, string program, Terminal terminal)
{
    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan LinkInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly List<int> _ready = [];
    private Func<Task>? _announce;
    private bool _isLinkLost;

    /// <summary>Ends when all hosts have.</summary>
    /// <param name="announce">Called when all are ready for the first time.</param>
    /// <exception cref="CliFailure">A host cannot start, or did not stop cleanly.</exception>
    public async Task RunAsync(Func<Task> announce, CancellationToken cancel)
    {
        _announce = announce;
        link.PointTo(directory.SocketOf(0)); // Already now, for 'status' and 'force' while a restore waits.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        await using var hint = terminal.Clock.CreateTimer(_ => SayIfWaiting(), null, StartWait, Timeout.InfiniteTimeSpan);
        await using var keeper = terminal.Clock.CreateTimer(_ => KeepLink(), null, LinkInterval, LinkInterval);
        await Task.WhenAll(Enumerable.Range(0, directory.Hosts).Select(async host =>
        {
            try
            {
                await KeepAsync(host, stop.Token);
            }
            catch
            {
                await stop.CancelAsync();
                throw;
            }
        }));
    }

    private async Task KeepAsync(int host, CancellationToken stop)
    {
        var (name, log) = (ServeDirectory.NameOf(host), $"its log is {directory.LogOf(host)}");
        for (var isFirst = true; !stop.IsCancellationRequested; isFirst = false)
        {
            var (exitCode, complaint) = await RunOnceAsync(host, stop);
            var wasReady = OnEnded(host);
            if (exitCode == 0 || (stop.IsCancellationRequested && !wasReady))
            {
                Say($"{name} has stopped");
                return;
            }

            var what = $"{name} exited with code {exitCode}{(complaint.Length > 0 ? $": {complaint}" : "")}";
            if (stop.IsCancellationRequested || (isFirst && !wasReady))
                throw new CliFailure(ExitCode.LocalFile, what, log);
            Say($"{what}; restarting it ({log})");
            await Task.Delay(RestartPause, terminal.Clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<(int ExitCode, string Complaint)> RunOnceAsync(int host, CancellationToken stop)
    {
        using var process = Start(host);
        await using var input = process.StandardInput;
        await using var stopping = stop.Register(input.Close);
        var complaint = process.StandardError.ReadToEndAsync(CancellationToken.None);
        while (await process.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            if (line.StartsWith("ready ", StringComparison.Ordinal))
                await (OnReady(host)?.Invoke() ?? Task.CompletedTask);
            else if (_announce is null && line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries) is [_, "ERROR", var name, _, _, var error])
                Say($"{name}: {WithoutTrace(error.Split(" | ")[0])} (see {directory.LogOf(host)})"); // A failed start ends with its reason.
        }

        await process.WaitForExitAsync(CancellationToken.None);
        var (whole, reason) = (await complaint, WithoutTrace(await complaint));
        try
        {
            if (reason != whole)
                await File.AppendAllTextAsync(directory.LogOf(host), whole, CancellationToken.None);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            reason = whole; // The terminal is the only place left for it.
        }

        return (process.ExitCode, reason.Trim().ReplaceLineEndings(" "));
    }

    private static string WithoutTrace(string text) => text.Split("   at ")[0];

    private Process Start(int host)
    {
        var start = DotNetProgram.StartInfo(program, ["--config", directory.ConfigurationOf(host), "--stop-at-eof"]);
        (start.RedirectStandardInput, start.WorkingDirectory) = (true, directory.Path);
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception fault)
        {
            throw new CliFailure(ExitCode.LocalFile, fault.Message);
        }
    }

    /// <returns>The announcement, if it is due.</returns>
    private Func<Task>? OnReady(int host)
    {
        lock (_gate)
        {
            _ready.Add(host);
            link.PointTo(directory.SocketOf(_ready[0]));
            if (_announce is null)
                Say($"{ServeDirectory.NameOf(host)} is ready again");
            return _ready.Count == directory.Hosts ? Interlocked.Exchange(ref _announce, null) : null;
        }
    }

    /// <returns>Whether it had been ready.</returns>
    private bool OnEnded(int host)
    {
        lock (_gate)
        {
            var wasReady = _ready.Remove(host);
            if (_ready is [var other, ..])
                link.PointTo(directory.SocketOf(other));
            return wasReady;
        }
    }

    private void KeepLink()
    {
        lock (_gate)
        {
            try
            {
                if (link.IsRemoved)
                    link.PointTo(directory.SocketOf(_ready.FirstOrDefault()));
                _isLinkLost = false;
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                if (!_isLinkLost)
                    Say($"{link.Path} was removed and cannot be made again, so programs need the connection string: {fault.Message}");
                _isLinkLost = true;
            }
        }
    }

    private void SayIfWaiting()
    {
        if (_announce is not null)
            Say($"still starting; 'checkpoint status' and {directory.LogOf(0)} say what the hosts are waiting for");
    }

    private void Say(string line)
    {
        lock (_gate)
            terminal.Error.WriteLine($"checkpoint: {line}");
    }
}
