using System.Text.RegularExpressions;

namespace Checkpoint.Tests.Tidy;

/// <summary>The C library is layered: its includes name their folder and only point down.</summary>
public sealed partial class NativeIncludeRules
{
    private const string Source = "Checkpoint.Native/src/";

    private static readonly string[] Layers = ["base", "wire", "tracking", "session", "standby", "calls", "linuxha", "membership", "abi"];

    [Fact(DisplayName = "A folder of the C library includes only its own headers and those of the folders before it")]
    public void Order()
    {
        var includes = Includes();

        Assert.Equal(Layers.Order(), Files().Select(FolderOf).Distinct().Order());
        Assert.Contains(("wire/frame.c", "wire/frame.h"), includes);
        Assert.Empty(includes.Where(include => !IsAllowed(include.File, include.Header))
            .Select(include => $"{include.File} includes {include.Header}; write \"FOLDER/NAME.h\" and keep to {string.Join(" < ", Layers)}"));
    }

    [Theory(DisplayName = "An include of a later folder, or one that hides its folder, is a violation")]
    [InlineData("wire/frame.h", true)]
    [InlineData("base/ais.h", true)]
    [InlineData("session/client.h", false)]
    [InlineData("frame.h", false)]
    [InlineData("../session/client.h", false)]
    [InlineData("base/../session/client.h", false)]
    public void Violations(string header, bool isAllowed) => Assert.Equal(isAllowed, IsAllowed("wire/message.c", header));

    [Fact(DisplayName = "No modules of the C library include each other in a cycle, except checkpoint handles and their background requests")]
    public void Cycles()
    {
        var uses = Includes().Select(include => (From: ModuleOf(include.File), To: ModuleOf(include.Header)))
            .Where(use => use.From != use.To).ToLookup(use => use.From, use => use.To);

        // A handle starts background requests (attach, track), and the answer to a background open creates a handle.
        Assert.Equal(["session/async", "session/checkpoint"], uses.Select(module => module.Key).Where(ReachesItself).Order());

        bool ReachesItself(string module)
        {
            HashSet<string> reached = [];
            var open = new Queue<string>([module]);
            while (open.TryDequeue(out var next))
            {
                foreach (var used in uses[next].Where(reached.Add))
                    open.Enqueue(used);
            }

            return reached.Contains(module);
        }
    }

    private static bool IsAllowed(string file, string header) =>
        header.Split('/') is [var folder, _] && Layers.Take(Array.IndexOf(Layers, FolderOf(file)) + 1).Contains(folder);

    private static string FolderOf(string file) => file.Split('/')[0];

    private static string ModuleOf(string file) => Path.ChangeExtension(file, null);

    private static IEnumerable<string> Files() =>
        Repository.Files.Where(file => file.StartsWith(Source, StringComparison.Ordinal)).Select(file => file[Source.Length..]);

    /// <summary>Every include in quotes, and those in angle brackets that name a header of the library.</summary>
    private static List<(string File, string Header)> Includes() =>
    [
        .. from file in Files()
           from match in Include().Matches(Repository.Read(Source + file))
           let header = match.Groups["header"].Value
           where match.Groups["opening"].Value == "\"" || File.Exists(Repository.PathOf(Source + header))
           select (file, header),
    ];

    [GeneratedRegex("""^\s*#\s*include\s*(?<opening>["<])(?<header>[^">]+)""", RegexOptions.Multiline)]
    private static partial Regex Include();
}
