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
            Record(record, id);
    }

    public static void End(Process process)
    {
        if (Running.TryRemove(process.Id, out var own))
            own.Dispose();
        if (!process.HasExited)
            process.Kill();
    }

    /// <summary>With its start time (field 22 of stat), because the kernel gives the id of an ended process to another.</summary>
    private static void Record(string file, int id)
    {
        string stat;
        try
        {
            stat = File.ReadAllText($"/proc/{id}/stat");
        }
        catch (IOException)
        {
            return; // It has ended already.
        }

        var startTime = stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[19];
        lock (Gate)
            File.AppendAllText(file, string.Create(CultureInfo.InvariantCulture, $"{id} {startTime}\n"));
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
