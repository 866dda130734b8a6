using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace Checkpoint.Trials.Restarts;

/// <summary><c>writer.c</c> on one node: a program of the C library, which has no other host to go to.</summary>
public sealed class NativeWriter : IWriter
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _faults = new();
    private readonly Task _reading;
    private TaskCompletionSource<string> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private NativeWriter(string name, TrialHost host, Process process)
    {
        (Name, HostName, _process) = (name, host.Name, process);
        _reading = ReadAsync();
    }

    public string Name { get; }

    public string HostName { get; }

    /// <param name="directory">Of the built program.</param>
    /// <exception cref="TrialException">It has not begun to write.</exception>
    public static async Task<NativeWriter> StartAsync(string name, TrialHost host, string directory)
    {
        var start = new ProcessStartInfo(Path.Combine(directory, "writer"), [$"safCkpt={name}"]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.Environment["CHECKPOINT_SOCKET"] = host.Socket;
        var writer = new NativeWriter(name, host, Process.Start(start)!);
        await writer.NextAnswerAsync();
        return writer;
    }

    public async Task<Gap> TakeGapAsync()
    {
        _answer = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await _process.StandardInput.WriteLineAsync("gap");
        await _process.StandardInput.FlushAsync();
        var words = (await NextAnswerAsync()).Split(' ');
        return Gap.Of(Seconds(words[1]), int.Parse(words[2], CultureInfo.InvariantCulture), Seconds(words[3]));

        static TimeSpan Seconds(string text) => TimeSpan.FromSeconds(double.Parse(text, CultureInfo.InvariantCulture));
    }

    public IReadOnlyList<string> TakeFaults() => _faults.TakeAll();

    public async Task EndAsync()
    {
        _process.StandardInput.Close();
        await _reading.WaitAsync(Patience);
        await _process.WaitForExitAsync();
        if (_process.ExitCode != 0)
            _faults.Enqueue($"error: the program has ended with {_process.ExitCode}");
    }

    public ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            _process.Kill();
        _process.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<string> NextAnswerAsync()
    {
        try
        {
            return await _answer.Task.WaitAsync(Patience);
        }
        catch (TimeoutException)
        {
            throw new TrialException($"{Name} says nothing: {string.Join("; ", _faults)}");
        }
    }

    private async Task ReadAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
            if (line.StartsWith("gap ", StringComparison.Ordinal) || line == "writes")
                _answer.TrySetResult(line);
            else
                _faults.Enqueue(line);
        _answer.TrySetException(new TrialException($"{Name} has ended: {string.Join("; ", _faults)}"));
    }
}
