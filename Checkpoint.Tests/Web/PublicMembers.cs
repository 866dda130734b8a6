using System.Reflection;
using System.Runtime.CompilerServices;
using Checkpoint.Tests.Tidy;
using Checkpoint.Transport.Tls;
using Microsoft.Extensions.Caching.Distributed;

namespace Checkpoint.Tests.Api;

/// <summary>The code that an application can call in the packages, which are the packable projects with a <c>PublicAPI.Shipped.txt</c>.</summary>
internal static class PublicMembers
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Assembly[] Packages =
    [
        .. from file in Repository.Files
           where Path.GetFileName(file) == "PublicAPI.Shipped.txt"
           let folder = Path.GetDirectoryName(file)
           let project = Path.GetFileName(folder)
           where Repository.Read($"{folder}/{project}.csproj").Contains("<IsPackable>true", StringComparison.Ordinal)
           select Assembly.Load(project),
    ];

    /// <summary>Methods, constructors, operators and accessors of public types, and each implementation of a public interface.</summary>
    public static IEnumerable<MethodBase> All() => Packages.SelectMany(package => package.GetExportedTypes())
        .Where(type => !type.IsSpecialName) // The compiler's description of an extension block; its code is in the enclosing class.
        .Append(typeof(TlsOptions)).SelectMany(MembersOf)
        .Concat(Packages.SelectMany(package => package.GetTypes()).Where(type => !type.IsInterface).SelectMany(ImplementationsOf))
        .Distinct();

    private static IEnumerable<MethodBase> MembersOf(Type type) => type.GetMembers(Declared).OfType<MethodBase>()
        .Where(method => method.GetMethodBody() is not null && (!method.IsDefined(typeof(CompilerGeneratedAttribute)) || IsGetterOrEvent(method)));

    /// <summary>Of what the compiler writes, only these count: they stand for a property or an event that somebody declared.</summary>
    private static bool IsGetterOrEvent(MethodBase method) => method.Name.Split('_') is ["get" or "add", _, ..];

    private static IEnumerable<MethodBase> ImplementationsOf(Type type) => type.GetInterfaces()
        .Where(contract => contract.IsPublic && (Packages.Contains(contract.Assembly) || contract.Assembly == typeof(IDistributedCache).Assembly))
        .SelectMany(contract => contract.GetInterfaces().Append(contract))
        .SelectMany(contract => type.GetInterfaceMap(contract).TargetMethods)
        .Where(method => method.DeclaringType == type);
}
