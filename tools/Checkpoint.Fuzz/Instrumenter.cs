using Checkpoint.Protocol;
using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Checkpoint.Fuzz;

/// <summary>
/// Makes the decoder report where it goes: a call of <see cref="Probe.Hit"/> at each sequence point of the methods that read, so that the same
/// numbers guide the fuzzer and say which lines were reached.
/// </summary>
public static class Instrumenter
{
    /// <summary>The compiler's mark of a sequence point without a line.</summary>
    private const int HiddenLine = 0xfeefee;

    /// <summary>Methods that write, or look at what is to be written.</summary>
    private static readonly string[] Writers = ["Write", "Encode", "Size", "ManifestOf", "Preamble", "LaneOf", "ItemsOf", "EstimateBytes", "KindOf", "Copied"];

    /// <param name="assemblies">Replaced by the instrumented ones.</param>
    /// <returns>What the numbers stand for.</returns>
    public static IReadOnlyList<Point> Instrument(Target target, IEnumerable<string> assemblies)
    {
        List<Point> points = [];
        foreach (var assembly in assemblies)
            Instrument(target, assembly, points);
        return points;
    }

    private static void Instrument(Target target, string assembly, List<Point> points)
    {
        var instrumented = assembly + ".instrumented";
        using (var module = ModuleDefMD.Load(assembly, new ModuleCreationOptions { TryToLoadPdbFromDisk = true }))
        {
            var hit = module.Import(typeof(Probe).GetMethod(nameof(Probe.Hit)));
            foreach (var method in module.GetTypes().SelectMany(type => type.Methods).Where(method => IsCounted(target, method)))
                Instrument(target, method, hit, points);
            module.Write(instrumented);
        }

        File.Move(instrumented, assembly, overwrite: true);
    }

    private static bool IsCounted(Target target, MethodDef method)
    {
        var name = NameOf(method);
        return method.HasBody && !Writers.Any(writer => name.StartsWith(writer, StringComparison.Ordinal)) && !target.Elsewhere.Contains(name)
            && !method.MethodSig.Params.Append(method.ReturnType).Any(type => type.FullName == typeof(WireWriter).FullName);
    }

    /// <summary>Of a lambda, a local function or an asynchronous method: the method that it stands in, which the compiler writes in angle brackets.</summary>
    private static string NameOf(MethodDef method)
    {
        string[] names = [method.Name, method.DeclaringType.Name];
        return names.Where(name => name is ['<', not '>', ..]).Select(name => name[1..name.IndexOf('>')]).FirstOrDefault() ?? method.Name;
    }

    private static void Instrument(Target target, MethodDef method, IMethod hit, List<Point> points)
    {
        var body = method.Body;
        var places = body.Instructions.Where(instruction => IsPlace(target, instruction)).ToList();
        if (places.Count == 0)
            return;

        body.SimplifyBranches();
        foreach (var place in places)
        {
            var at = place.SequencePoint;
            var point = new Point(points.Count, FileOf(at), at.StartLine, $"{method.DeclaringType.Name}.{method.Name}");
            points.Add(point);
            // What jumps to the instruction, or begins a handler with it, has to pass the probe: so it becomes the probe's first, and moves behind it.
            var moved = new Instruction(place.OpCode, place.Operand);
            place.OpCode = OpCodes.Ldc_I4;
            place.Operand = point.Id;
            var index = body.Instructions.IndexOf(place);
            body.Instructions.Insert(index + 1, OpCodes.Call.ToInstruction(hit));
            body.Instructions.Insert(index + 2, moved);
        }

        body.OptimizeBranches();
        if (points.Count > Probe.PointsMax)
            throw new InvalidOperationException($"more than {Probe.PointsMax} sequence points");
    }

    private static bool IsPlace(Target target, Instruction instruction) =>
        instruction.SequencePoint is { } at && at.StartLine != HiddenLine && target.Files.Contains(FileOf(at));

    private static string FileOf(dnlib.DotNet.Pdb.SequencePoint at) => Path.GetFileName(at.Document.Url.Replace('\\', '/'));
}
