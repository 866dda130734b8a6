using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Checkpoint.Tests.Client;

/// <summary>What our packages and their dependencies put into the compilation of an application that never asked for it.</summary>
internal static class PackageLeaks
{
    /// <summary>Those that a console project imports by itself, and the global one.</summary>
    private static readonly string[] ImplicitNamespaces =
        ["", "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading", "System.Threading.Tasks"];

    /// <summary>The platform's own, and those of libraries whose types are a part of our API.</summary>
    private static readonly string[] ExpectedAnalyzers = ["Microsoft.", "Akka.Analyzers", "MemoryPack.Generator"];

    public static IEnumerable<string> Of(OutsideProject project, string name) =>
    [
        .. project.InputsOf(name, "Reference").SelectMany(ExtensionsInImplicitNamespaces),
        .. project.InputsOf(name, "Analyzer").Where(package => !ExpectedAnalyzers.Any(expected => package.StartsWith(expected, StringComparison.Ordinal)))
            .Select(package => $"analyzer {package}"),
        .. project.InputsOf(name, "Using").Where(imported => imported.Split('.')[0] is not ("System" or "Microsoft")).Select(imported => $"global using {imported}"),
    ];

    /// <summary>Static classes there compete with the framework's extension methods in every file.</summary>
    private static List<string> ExtensionsInImplicitNamespaces(string assembly)
    {
        const TypeAttributes publicStatic = TypeAttributes.Public | TypeAttributes.Abstract | TypeAttributes.Sealed;
        using var file = new PEReader(File.OpenRead(assembly));
        var metadata = file.GetMetadataReader();
        return
        [
            .. metadata.TypeDefinitions.Select(metadata.GetTypeDefinition)
                .Where(type => !type.IsNested && (type.Attributes & publicStatic) == publicStatic && ImplicitNamespaces.Contains(metadata.GetString(type.Namespace)))
                .Select(type => $"{Path.GetFileName(assembly)} has {metadata.GetString(type.Namespace)}.{metadata.GetString(type.Name)}"),
        ];
    }
}
