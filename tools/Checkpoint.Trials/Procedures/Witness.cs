using System.Collections.Concurrent;

namespace Checkpoint.Trials.Procedures;

/// <summary>
/// Writes through the socket of each machine while an operator follows the manual, and compares what it sees with <c>status</c>. Each
/// write creates a section of its own, so the history is correct if every acknowledged one exists and no refused one does.
/// </summary>
/// <param name="tool">The command line.</param>
public sealed class Witness(string tool, IReadOnlyList<string> sockets)
{
    private const string Name = "history";
    private const int NotServing = 6;

    /// <summary>Longer than it takes to detect a failure and to find that the journal is away.</summary>
    private static readonly TimeSpan ContradictionMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<string, bool> _mustExist = [];
    private readonly ConcurrentQueue<string> _faults = [];
    private HashSet<string> _backedUp = [];
    private int _writes;
    private int _comparisons;

    /// <summary>
    /// Answers each command with one line. "check" verifies the history, "stop" and "start" act on the writers, "backup" notes what is
    /// acknowledged by now, and "restored" demands only that from then on.
    /// </summary>
    public async Task RunAsync(TextReader commands, TextWriter answers, CancellationToken cancel)
    {
        var (stop, writing) = (new TaskCompletionSource(), Task.CompletedTask);
        while (await commands.ReadLineAsync(cancel) is { } command)
        {
            switch (command)
            {
                case "start":
                    stop = new();
                    writing = Task.WhenAll(sockets.Select(socket => WatchAsync(socket, stop.Task, cancel)));
                    break;
                case "stop":
                    stop.SetResult();
                    await writing;
                    break;
                case "backup":
                    _backedUp = [.. _mustExist.Keys];
                    break;
                case "restored":
                    foreach (var id in _mustExist.Keys.Except(_backedUp))
                        _mustExist.TryRemove(id, out _);
                    break;
                default:
                    await CheckAsync(cancel);
                    break;
            }

            var verdict = _faults.IsEmpty && !writing.IsFaulted
                ? $"ok: {_mustExist.Count(write => write.Value)} acknowledged writes, {_comparisons} comparisons with status"
                : $"wrong: {string.Join("; ", _faults.Take(5))} {writing.Exception?.Message}".ReplaceLineEndings(" | ");
            await answers.WriteLineAsync(verdict, cancel);
            _faults.Clear();
        }
    }

    private static ValueTask<CheckpointClient> ConnectAsync(string socket, TimeSpan timeout, CancellationToken cancel) =>
        CheckpointClient.ConnectAsync(
            new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = socket, CallTimeout = timeout, ConnectTimeout = timeout },
            cancel);

    private async Task CheckAsync(CancellationToken cancel)
    {
        var expected = _mustExist.ToArray();
        await using var client = await ConnectAsync(sockets[0], 15 * Timeout, cancel);
        await using var checkpoint = await client.OpenAsync(Name, cancel: cancel);
        var found = await checkpoint.SectionsAsync(cancel: cancel).Select(section => section.Id.ToString()).ToHashSetAsync(null, cancel);
        foreach (var (id, mustExist) in expected.Where(write => write.Value != found.Contains(write.Key)))
            _faults.Enqueue(mustExist ? $"write {id} was acknowledged, and is lost" : $"write {id} was refused, and is there");
    }

    private async Task WatchAsync(string socket, Task stop, CancellationToken cancel)
    {
        var contradicting = new Stopwatch();
        for (; !stop.IsCompleted; await Task.Delay(Pause, TimeProvider.System, cancel))
        {
            var hasWritten = await TryWriteAsync(socket, cancel);
            var status = Path.Exists(socket) ? await ProgramRun.OfAsync(socket, [tool, "status"], cancel) : null;
            if (status is not { ExitCode: 0 or NotServing })
            {
                contradicting.Reset();
                continue;
            }

            Interlocked.Increment(ref _comparisons);
            var saysServing = status.ExitCode == 0;
            if (hasWritten == saysServing)
                contradicting.Reset();
            else
                contradicting.Start();
            if (contradicting.Elapsed > ContradictionMax || Says("\nlost ") || Says(saysServing ? "writes wait" : " continue\n"))
                _faults.Enqueue($"writes through {socket} {(hasWritten ? "work" : "fail")}, and status says: {status.Text}");

            bool Says(string text) => status.Text.Contains(text, StringComparison.Ordinal);
        }
    }

    /// <summary>Writes for two seconds, or until a call fails.</summary>
    /// <returns>Whether all calls succeeded.</returns>
    private async Task<bool> TryWriteAsync(string socket, CancellationToken cancel)
    {
        string? id = null;
        try
        {
            await using var client = await ConnectAsync(socket, Timeout, cancel);
            var attributes = new CheckpointAttributes { MaxSections = 1_000_000, Retention = System.Threading.Timeout.InfiniteTimeSpan };
            var checkpoint = await client.OpenOrCreateAsync(Name, attributes, cancel: cancel);
            for (var since = Stopwatch.StartNew(); since.Elapsed < Timeout; await Task.Delay(Pause, TimeProvider.System, cancel))
            {
                id = $"{Interlocked.Increment(ref _writes)}";
                await checkpoint.CreateSectionAsync(id, new byte[1], cancel: cancel);
                _mustExist[id] = true;
            }

            return true;
        }
        catch (CheckpointException failure)
        {
            if (id is not null && failure.Status != AisStatus.Timeout)
                _mustExist.TryAdd(id, false);
            return false;
        }
    }
}
