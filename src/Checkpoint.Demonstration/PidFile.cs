using System.Globalization;

namespace Checkpoint.Demonstration;

/// <summary>
/// The list of the processes that the demonstration started. Each line has a process's start time as well as its id, so that run.sh never
/// kills another process that has reused the id.
/// </summary>
public static class PidFile
{
    public static void Append(string file, int pid, string name) =>
        File.AppendAllText(file, string.Create(CultureInfo.InvariantCulture, $"{pid} {StartTime(pid)} {name}\n"));

    /// <summary>Field 22 of /proc/PID/stat, counted behind the name in parentheses, which may hold anything.</summary>
    private static string StartTime(int pid)
    {
        try
        {
            var stat = File.ReadAllText($"/proc/{pid}/stat");
            return stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[19];
        }
        catch (IOException)
        {
            return "0"; // It has ended already, and no process has this start time.
        }
    }
}
