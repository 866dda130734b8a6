using Checkpoint.Client;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Client;

/// <summary>Rules for the packages' public API. The build itself compares it with PublicAPI.Shipped.txt and PublicAPI.Unshipped.txt.</summary>
public sealed class PublicApiTests
{
    [Fact(DisplayName = "No PublicAPI file marks a member as removed, which would let the build accept the removal")]
    public void Nothing_is_removed()
    {
        var files = Repository.Files.Where(file => Path.GetFileName(file).StartsWith("PublicAPI.", StringComparison.Ordinal)).ToList();

        Assert.Contains("Checkpoint.Client/PublicAPI.Unshipped.txt", files);
        Assert.All(files, file => Assert.DoesNotContain("*REMOVED*", Repository.Read(file), StringComparison.Ordinal));
    }

    [Fact(DisplayName = "No public type is called Checkpoint: it would clash with the namespace")]
    public void No_type_called_Checkpoint() =>
        Assert.DoesNotContain(typeof(ICheckpointClient).Assembly.GetExportedTypes().Concat(typeof(CheckpointClient).Assembly.GetExportedTypes()), type => type.Name == "Checkpoint");

    [Fact(DisplayName = "What the interfaces answer can be made by an application's test: an interface, a plain value, or a class with a public constructor")]
    public void Answers_can_be_faked()
    {
        var answers = new[] { typeof(ICheckpointClient), typeof(ICheckpoint) }
            .SelectMany(type => type.GetMethods().Select(method => method.ReturnType))
            .Append(typeof(CheckpointChange)) // What ICheckpointChanges enumerates.
            .SelectMany(Parts)
            .Distinct()
            .ToList();

        Assert.Contains(typeof(ICheckpoint), answers);
        Assert.DoesNotContain(answers, type => !type.IsInterface && !type.IsValueType && type != typeof(void) && type.GetConstructors().Length == 0);
    }

    private static IEnumerable<Type> Parts(Type type) => type.GetGenericArguments().SelectMany(Parts).Prepend(type);
}
