using System.Text;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Compatibility;

/// <summary>C programs of the last release still compile, link and load: everything in its lists must still exist.</summary>
public sealed class NativeCompatibilityTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact(DisplayName = "Each C library keeps its soname and every exported symbol with its version")]
    public void Exports()
    {
        var expected = Lines("c-exports.txt");

        var exported = expected.Select(line => line.Split(' ')[0]).Distinct()
            .SelectMany(file =>
            {
                var library = new ElfLibrary(NativeBuild.PathOf(file));
                Assert.Equal(Path.GetFileName(file), library.Name);
                return library.Exports.Select(export => $"{file} {export.Name}@{export.Version}".TrimEnd('@'));
            });

        Assert.Empty(expected.Except(exported));
    }

    [Fact(DisplayName = "Each C header still exists and declares its macros, types, members, functions and enumerator values")]
    [Trait("Category", "Long")]
    public async Task Headers()
    {
        var folder = Directory.CreateTempSubdirectory("headers-");
        try
        {
            List<string> arguments = ["-std=c11", "-Wall", "-Werror", "-fsyntax-only", "-I", Repository.PathOf("Checkpoint.Native/include")];
            foreach (var names in NamesByHeader())
            {
                var program = Path.Combine(folder.FullName, $"{names.Key.Replace('/', '-')}.c");
                await File.WriteAllLinesAsync(program, [$"#include <{names.Key}>", "#include <stddef.h>", .. names.Select(UseOf)]);
                arguments.Add(program);
            }

            var run = await NativeRun.OfAsync("gcc", arguments, socket: "", Patience);

            Assert.True(run.ExitCode == 0, run.Error);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact(DisplayName = "The C library keeps its pkg-config names, its CMake package and its environment variables")]
    public void Names()
    {
        var libraries = new[] { NativeBuild.OpenSaf, NativeBuild.OpenAis }.Select(file => File.ReadAllText(file, Encoding.Latin1)).ToList();

        Assert.All(Lines("c-names.txt"), line => Assert.True(Exists(line), $"{line} is gone"));

        bool Exists(string line) => line.Split(' ') switch
        {
            ["pkg-config", var name] => Repository.Files.Contains($"Checkpoint.Native/pkgconfig/{name}.pc.in"),
            ["cmake", var name] => Repository.Files.Contains($"Checkpoint.Native/cmake/{name}Config.cmake.in"),
            ["variable", var name] => libraries.All(library => library.Contains($"{name}\0", StringComparison.Ordinal)),
            _ => throw new InvalidDataException($"unknown line in c-names.txt: {line}"),
        };
    }

    private static ILookup<string, string> NamesByHeader()
    {
        List<(string Header, string Name)> names = [];
        string[] headers = [];
        foreach (var line in Lines("c-headers.txt"))
        {
            if (line.StartsWith('['))
                headers = line.Trim('[', ']').Split(' ');
            else
                names.AddRange(headers.Select(header => (header, line)));
        }

        return names.ToLookup(entry => entry.Header, entry => entry.Name);
    }

    /// <summary>C code that compiles only if the name is declared.</summary>
    private static string UseOf(string line) => line.Split(' ') switch
    {
        ["macro", var name] => $"#ifndef {name}\n#error the macro {name} is gone\n#endif",
        ["type", var name] => $"extern {name} *use_of_{name};",
        ["member", var type, var name] => $"_Static_assert(offsetof({type}, {name}) < sizeof({type}), \"{line}\");",
        ["function", var name] => $"_Static_assert(sizeof &{name} > 0, \"{line}\");",
        ["enumerator", var name, var value] => $"_Static_assert({name} == {value}, \"{line}\");",
        _ => throw new InvalidDataException($"unknown line in c-headers.txt: {line}"),
    };

    private static List<string> Lines(string list)
    {
        var lines = Release.Lines(Release.Last, list).Where(line => line is not ("" or ['#', ..])).ToList();
        Assert.NotEmpty(lines);
        return lines;
    }
}
