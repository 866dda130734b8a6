using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace Checkpoint.Tests.Processes;

/// <summary>Every process that a test started, so that none outlives the run: ended at exit, and recorded by id for test.sh.</summary>
public static class StartedProcesses
{
    private static readonly ConcurrentDictionary<int, Process> Running = new();
    private static readonly Lock Gate = new();

    static StartedProcesses() => AppDomain.CurrentDomain.ProcessExit += (_, _) =>
    {
        foreach (var process in Running.Values.Where(process => !process.HasExited))
            process.Kill();
    };

    public static void Add(Process process)
    {
        var id = process.Id;
        if (SecondHandleOf(id) is not { } own)
            return;
        Running[id] = own;
        if (Environment.GetEnvironmentVariable("CHECKPOINT_TEST_PIDS") is { Length: > 0 } record)
        {
            lock (Gate)
                File.AppendAllText(record, id.ToString(CultureInfo.InvariantCulture) + "\n");
        }
    }

    public static void End(Process process)
    {
        if (Running.TryRemove(process.Id, out var own))
            own.Dispose();
        if (!process.HasExited)
            process.Kill();
    }

    /// <summary>Whoever started the process may dispose of theirs whenever they like, and a disposed one can be asked nothing at exit.</summary>
    private static Process? SecondHandleOf(int id)
    {
        try
        {
            return Process.GetProcessById(id);
        }
        catch (ArgumentException)
        {
            return null; // It has ended already.
        }
    }
}
