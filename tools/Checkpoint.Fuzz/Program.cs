using Checkpoint.Fuzz;
using SharpFuzz;

const string Usage = """
    Checkpoint.Fuzz seed TARGET GOLDEN-DIRECTORY CORPUS-DIRECTORY    write the first inputs
    Checkpoint.Fuzz instrument ASSEMBLY...                           make them report their branches to afl-fuzz
    Checkpoint.Fuzz fuzz TARGET                                      what afl-fuzz runs
    Checkpoint.Fuzz replay TARGET FILE-OR-DIRECTORY...               run saved inputs; needs assemblies that are not instrumented
    Checkpoint.Fuzz lines TARGET COVERLET-JSON                       report the decoder's line coverage
    """;

switch (args)
{
    case ["seed", var name, var golden, var corpus]:
        foreach (var (number, seed) in Target.Of(name).Seeds(golden).Index())
            await File.WriteAllBytesAsync(Path.Combine(corpus, $"seed-{number}"), seed);
        return 0;
    case ["instrument", .. var assemblies]:
        foreach (var assembly in assemblies)
            Fuzzer.Instrument(assembly, _ => true, Options.Value);
        return 0;
    case ["fuzz", var name]:
        // Out of process, so that a hang or a stack overflow is a finding and not the end of the run.
        // Instrumented code crashes outside of the callback, so the target is created inside it.
        var target = new Lazy<Target>(() => Target.Of(name));
        Fuzzer.OutOfProcess.Run(stream =>
        {
            using var input = new MemoryStream();
            stream.CopyTo(input);
            target.Value.RunAsync(input.ToArray()).GetAwaiter().GetResult();
        });
        return 0;
    case ["replay", var name, .. var paths]:
        return await ReplayAsync(Target.Of(name), [.. paths.SelectMany(path => Directory.Exists(path) ? Directory.GetFiles(path) : [path])]);
    case ["lines", var name, var report]:
        return LineCoverage.Report(Target.Of(name), report, Console.Out) ? 0 : 1;
    default:
        Console.Error.WriteLine(Usage);
        return 2;
}

static async Task<int> ReplayAsync(Target target, string[] files)
{
    foreach (var file in files)
    {
        var input = await File.ReadAllBytesAsync(file);
        try
        {
            await target.RunAsync(input);
        }
        catch (Exception finding) // A decoder may only refuse its input, and a refusal does not get here.
        {
            Console.WriteLine($"found: {file}\n{finding}");
            return 1;
        }
    }

    Console.WriteLine($"{files.Length} inputs replayed");
    return 0;
}
