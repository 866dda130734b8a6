using System.Runtime.InteropServices;
using System.Threading.Channels;

namespace Checkpoint.Trials;

/// <summary>A program that runs beside the trial and talks in lines. Disposing of this kills it.</summary>
public sealed class ChildProgram : IDisposable
{
    private readonly Process _process;
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly Task _reading;
    private bool _isDisposed;

    /// <param name="intercept">Sees each line as it comes. It returns true for one that it has dealt with.</param>
    public ChildProgram(string[] command, Predicate<string>? intercept = null)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.KillOnParentExit = true;
        _process = Process.Start(start)!;
        _reading = ReadAllAsync(_process.StandardOutput, intercept ?? (_ => false));
    }

    public int Pid => _process.Id;

    public void Send(Signal signal)
    {
        if (!_process.Signal((PosixSignal)signal))
            throw new TrialException($"{this} has ended");
    }

    public async Task<string> AskAsync(string question, TimeSpan limit)
    {
        try
        {
            await _process.StandardInput.WriteLineAsync(question);
            return await ReadLineAsync(limit);
        }
        catch (IOException failure)
        {
            throw new TrialException($"{this} has ended: {failure.Message}");
        }
    }

    /// <exception cref="TrialException">It has ended, or says nothing in that time.</exception>
    public async Task<string> ReadLineAsync(TimeSpan limit)
    {
        try
        {
            return await _lines.Reader.ReadAsync().AsTask().WaitAsync(limit);
        }
        catch (Exception failure) when (failure is TimeoutException or ChannelClosedException)
        {
            throw new TrialException($"{this} {(failure is TimeoutException ? $"has said nothing for {limit}" : "has ended")}");
        }
    }

    /// <summary>Closes its standard input, and returns its exit code.</summary>
    public async Task<int> EndAsync(TimeSpan limit)
    {
        _process.StandardInput.Close();
        await Task.WhenAll(_reading, _process.WaitForExitAsync()).WaitAsync(limit);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        if (!_isDisposed)
            _process.Kill();
        _isDisposed = true;
        _process.Dispose();
    }

    public override string ToString() => string.Join(' ', [_process.StartInfo.FileName, .. _process.StartInfo.ArgumentList]);

    private async Task ReadAllAsync(StreamReader output, Predicate<string> intercept)
    {
        while (await output.ReadLineAsync() is { } line)
        {
            var isDealtWith = intercept(line);
            if (!isDealtWith)
                _lines.Writer.TryWrite(line);
        }

        _lines.Writer.Complete();
    }
}
