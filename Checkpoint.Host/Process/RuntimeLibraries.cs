using System.Reflection;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// Loads the libraries of the runtime that this program's own assemblies refer to. The runtime opens one when code first needs it; where the process has no
/// descriptor left at that moment, it takes the library as missing from then on, descriptors or not, and the host could never hold a checkpoint again.
/// What others' assemblies need is there by now: the journal, a checkpoint's life and a view have used them.
/// </summary>
internal static class RuntimeLibraries
{
    public static void LoadAll()
    {
        foreach (var own in AppDomain.CurrentDomain.GetAssemblies().Where(assembly => IsOwn(assembly.GetName().Name!)))
        {
            foreach (var name in own.GetReferencedAssemblies().Where(name => IsOfRuntime(name.Name!)))
                Assembly.Load(name);
        }
    }

    /// <summary>Only <c>checkpointd</c> has System.CommandLine; an application with a host inside has none, or a version of its own.</summary>
    private static bool IsOfRuntime(string name) => name.StartsWith("System.", StringComparison.Ordinal) && name != "System.CommandLine";

    private static bool IsOwn(string name) => name == typeof(RuntimeLibraries).Assembly.GetName().Name || name.StartsWith("Checkpoint.", StringComparison.Ordinal);
}
