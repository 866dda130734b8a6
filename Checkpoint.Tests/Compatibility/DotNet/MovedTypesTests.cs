using Checkpoint.Tests.Client;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Compatibility;

/// <summary>Which projects MovedTypes.targets takes for programs of fba2b72, and which aliases it gives them.</summary>
public sealed class MovedTypesTests
{
    private const string Client = "using Checkpoint.Client;\n";
    private const string Both = "using Checkpoint.Client;\nusing Checkpoint.Protocol;\n";

    /// <summary>The source files of a project, and the names that get an alias.</summary>
    private static readonly (string[] Files, string Aliases)[] Cases =
    [
        // Programs of fba2b72.
        ([Both + "SectionId id; CheckpointException e;"], "SectionId CheckpointException CheckpointClient"),
        (["global using global::Checkpoint.Protocol;", "namespace Shop; class A { OpenFlags _f; }"], "OpenFlags CheckpointClient"),
        ([Both + """var text = $"{AisStatus.Ok}"; // using Checkpoint;"""], "AisStatus CheckpointClient"),
        ([Client + "await using CheckpointHandle handle = await Open();"], "CheckpointClient"),
        ([Both + "namespace Checkpoint.Tests; class A { SectionId _id; CheckpointHandle _handle; }"], "CheckpointClient"),
        ([Client + "var up = client.Status == ConnectionStatus.Connected;"], "ConnectionStatus"),
        ([Both + "SectionId id; class CheckpointClient;"], "SectionId"),

        // Programs of 79e0d2f.
        ([Both + "using Checkpoint;\nSectionId id;"], ""),
        (["global using global::Checkpoint;", Both + "SectionId id;"], ""),
        ([Both + "namespace Checkpoint.Demo; class A { SectionId _id; CheckpointException _e; }"], ""),
        ([Client + """Checkpoint.CheckpointException e; var s = "CheckpointChange"; /* CheckpointHandle */ // CheckpointException"""], ""),
        ([Client + "using System.Security.Cryptography.X509Certificates;\nOpenFlags flags;"], ""),
        ([Client, "using Devices;\nConnectionStatus status;"], ""),
        ([Client + "using Shop;\nCheckpointException e;", "namespace Shop; class CheckpointException;"], ""),
        ([Both + "using SectionId = Checkpoint.SectionId;\nSectionId id;"], ""),
        ([], ""),
    ];

    [Fact(DisplayName = "A project gets aliases for the moved types that it would otherwise lack, and no others")]
    public async Task Aliases()
    {
        using var outside = new OutsideProject();
        for (var index = 0; index < Cases.Length; index++)
        {
            foreach (var (number, text) in Cases[index].Files.Index())
                outside.Write($"{index}/it's file ({number}).cs", text);
            outside.Write($"{index}/case.proj", $"""
                <Project>
                  <PropertyGroup><Language>C#</Language></PropertyGroup>
                  <ItemGroup><Compile Include="*.cs" /></ItemGroup>
                  <Import Project="{Repository.PathOf("Checkpoint.Client/Checkpoint.Client.targets")}" />
                  <Target Name="GenerateGlobalUsings" />
                  <Target Name="CoreCompile"><WriteLinesToFile File="Alias.txt" Lines="none;@(_CheckpointAlias)" /></Target>
                </Project>
                """);
        }

        outside.Write("all.proj", """
            <Project>
              <ItemGroup><Case Include="*/case.proj" /></ItemGroup>
              <Target Name="All"><MSBuild Projects="@(Case)" Targets="CoreCompile" /></Target>
            </Project>
            """);
        await outside.RunTargetAsync("all.proj", "All");

        Assert.Equal(
            Cases.Select((expected, index) => $"{index}: {expected.Aliases}"),
            Cases.Select((_, index) => $"{index}: {string.Join(' ', NamesOf(outside.InputsOf($"{index}", "Alias")))}"));
    }

    private static IEnumerable<string> NamesOf(IEnumerable<string> directives) =>
        directives.Select(directive => directive.Split(" = ")).Where(sides => sides.Length == 2).Select(sides => sides[0]);
}
