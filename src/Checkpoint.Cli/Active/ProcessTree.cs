using System.Globalization;

namespace Checkpoint.Cli.Active;

/// <summary>Processes and their descendants, as /proc shows them.</summary>
internal static class ProcessTree
{
    /// <summary>A kernel option. Without it every process of the machine must be read, which is slow on a busy one.</summary>
    private static readonly bool ListsChildren = File.Exists("/proc/thread-self/children");

    /// <summary>
    /// Signals parents before their children, so that a script does not go on to its next command. It misses what is forked meanwhile:
    /// a subreaper inherits that, and repeats the call.
    /// </summary>
    /// <returns>The processes that this user may not signal.</returns>
    public static List<int> Signal(IEnumerable<int> roots, int signal)
    {
        List<int> refused = [];
        var next = new Queue<int>(roots);
        while (next.TryDequeue(out var process))
        {
            ChildrenOf(process).ForEach(next.Enqueue);
            if (!Posix.TrySignal(process, signal))
                refused.Add(process);
        }

        return refused;
    }

    public static List<int> ChildrenOf(int process) => ListsChildren
        ? [.. Folders($"/proc/{process}/task").SelectMany(thread => Read($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries)).Select(Number)]
        : [.. Folders("/proc").Select(folder => Path.GetFileName(folder)).Where(name => name.All(char.IsAsciiDigit)).Select(Number)
            .Where(other => Stat(other) is [_, var parent, ..] && Number(parent) == process)];

    public static bool IsStopped(int process) => Stat(process) is ["T", ..];

    /// <returns>The fields from the state on.</returns>
    private static string[] Stat(int process) => Read($"/proc/{process}/stat") is { Length: > 0 } stat ? stat[(stat.LastIndexOf(')') + 2)..].Split(' ') : [];

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static string Read(string file) => UnlessGone(() => File.ReadAllText(file), "");

    private static string[] Folders(string folder) => UnlessGone(() => Directory.GetDirectories(folder), []);

    private static T UnlessGone<T>(Func<T> read, T nothing)
    {
        try
        {
            return read();
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return nothing; // The process has ended, or belongs to another user and is hidden.
        }
    }
}
