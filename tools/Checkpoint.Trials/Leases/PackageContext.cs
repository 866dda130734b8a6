using System.Reflection;
using System.Runtime.Loader;

namespace Checkpoint.Trials.Leases;

/// <summary>Runs <see cref="NodeProgram"/> with Checkpoint.AkkaHosting from a folder, which may have an earlier release.</summary>
internal sealed class PackageContext(string package) : AssemblyLoadContext
{
    public static Task RunNodeAsync(string package, string[] options)
    {
        var program = typeof(NodeProgram);
        var assembly = new PackageContext(package).LoadFromAssemblyPath(program.Assembly.Location);
        return (Task)assembly.GetType(program.FullName!)!.GetMethod(nameof(NodeProgram.RunAsync))!.Invoke(null, [options])!;
    }

    /// <summary>Akka and its serializers find classes by name, so all libraries must be in this context too.</summary>
    protected override Assembly? Load(AssemblyName assemblyName)
    {
        string[] folders = [package, AppContext.BaseDirectory];
        var file = folders.Select(folder => Path.Combine(folder, $"{assemblyName.Name}.dll")).FirstOrDefault(File.Exists);
        return file is null ? null : LoadFromAssemblyPath(file);
    }
}
