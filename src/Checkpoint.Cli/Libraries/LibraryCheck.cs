using Checkpoint.Cli.Hosts;

namespace Checkpoint.Cli.Libraries;

/// <summary>Which libSaCkpt and libSaClm a C program will load, and what is wrong with that.</summary>
internal sealed record LibraryCheck(IReadOnlyList<LoadedLibrary> Libraries, IReadOnlyList<Finding> Findings)
{
    private const string Page = "FROM-OPENSAF.md of the manual";
    private const string Amf = "libSaAmf.so.0";

    /// <summary>The names that today's programs for OpenSAF and for openais ask for.</summary>
    private static readonly string[] Names = ["libSaCkpt.so.1", "libSaClm.so.0", "libSaCkpt.so.3", "libSaClm.so.3"];

    /// <param name="program">Null stands for any program without a search path of its own.</param>
    /// <exception cref="CliFailure">The program cannot be examined.</exception>
    public static async Task<LibraryCheck> RunAsync(Terminal terminal, string? program, CancellationToken cancel)
    {
        var ofLoader = await AskLoaderAsync(terminal, program, cancel);
        return ofLoader with { Findings = [.. ofLoader.Findings, .. LibraryVariables.Check(terminal)] };
    }

    private static async Task<LibraryCheck> AskLoaderAsync(Terminal terminal, string? program, CancellationToken cancel)
    {
        try
        {
            return await CheckAsync(new(terminal.Variable("LD_LIBRARY_PATH"), terminal.Variable("LD_PRELOAD")), program, cancel);
        }
        catch (CliFailure failure) when (program is null)
        {
            // A damaged library must not keep the host from being diagnosed.
            return new([], [new(failure.Message, "install the library that the message names again")]);
        }
    }

    private static async Task<LibraryCheck> CheckAsync(DynamicLoader loader, string? program, CancellationToken cancel)
    {
        var loaded = program is null ? await loader.FindAsync(Names, cancel) : await TraceAsync(loader, program, cancel);
        List<LoadedLibrary> libraries = [.. loaded.Where(library => library.IsCheckpoint || library.IsMembership)];
        List<Finding> findings = [.. libraries.Where(library => library.Path is null).Select(library => new Finding(
            $"{program ?? "a C program"} needs {library.Name}, which the loader does not find",
            $"install the package libsackpt; if this machine runs OpenSAF, follow {Page} instead"))];
        var ofDaemons = await CheckDaemonsAsync(loader, loaded, cancel);
        if (ofDaemons is not null)
            findings.Add(ofDaemons);
        return new(libraries, findings);
    }

    private static async Task<IReadOnlyList<LoadedLibrary>> TraceAsync(DynamicLoader loader, string program, CancellationToken cancel)
    {
        if (!File.Exists(program))
            throw new CliFailure(ExitCode.LocalFile, $"{program} is not a file", "give --program the path of an executable");
        return await loader.TraceAsync(program, cancel) ?? throw new CliFailure(
            ExitCode.LocalFile, $"{program} is not a readable, dynamically linked program for this machine", "if it is a script, name the program that it starts");
    }

    private static async Task<Finding?> CheckDaemonsAsync(DynamicLoader loader, IEnumerable<LoadedLibrary> loaded, CancellationToken cancel)
    {
        var found = await loader.FindAsync([Amf], cancel);
        var amf = loaded.Concat(found).FirstOrDefault(library => library is { Name: Amf, Path: not null });
        if (amf is null)
            return null;

        // OpenSAF keeps its daemons in a folder below its libraries, and every node runs the node director of AMF.
        var daemon = Path.Combine(Path.GetDirectoryName(amf.Path)!, "opensaf", "osafamfnd");
        var installed = await OurMembershipAsync(new DynamicLoader(), daemon, cancel);
        if (installed is not null)
        {
            return new(
                $"OpenSAF cannot start: {daemon} would load Checkpoint's {installed}",
                $"if you still use OpenSAF, do not restart it until it has its own libSaClm again: see \"If OpenSAF does not start\" in {Page}");
        }

        var inherited = await OurMembershipAsync(loader, daemon, cancel);
        return inherited is null ? null : new(
            $"OpenSAF cannot start from this environment: {daemon} would load Checkpoint's {inherited}",
            $"take that library out of LD_LIBRARY_PATH and LD_PRELOAD, and install only libSaCkpt: see {Page}");
    }

    /// <returns>The path of our libSaClm, if the daemon would load it.</returns>
    private static async Task<string?> OurMembershipAsync(DynamicLoader loader, string daemon, CancellationToken cancel)
    {
        var loaded = await loader.TraceAsync(daemon, cancel);
        return loaded?.FirstOrDefault(library => library.IsMembership && library.ReadVendor() == LoadedLibrary.Ours)?.Path;
    }
}
