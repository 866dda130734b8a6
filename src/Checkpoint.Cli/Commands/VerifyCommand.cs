using System.CommandLine;
using Checkpoint.Cli.Output;
using Checkpoint.Client;
using static Checkpoint.Protocol.SessionProtocol;
using Command = System.CommandLine.Command;

namespace Checkpoint.Cli.Commands;

/// <summary>Compares the replicas of one checkpoint, or of all of them. It opens none, so it changes no retention.</summary>
public static class VerifyCommand
{
    private const int DigestDigitsShown = 16;

    public static Command Build(CommandTree tree)
    {
        var name = Values.Name("Only the checkpoint of this name; \\xNN stands for one byte");
        name.Arity = ArgumentArity.ZeroOrOne;
        var command = new Command("verify", "Compare the content of all replicas while writes continue") { name };
        tree.SetAction(command, (invocation, parsed, cancel) => RunAsync(invocation, parsed.GetValue(name), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, CheckpointName? name, CancellationToken cancel)
    {
        await using var link = await (invocation with { Budget = invocation.Budget.ForEach() }).ConnectAsync(cancel);
        var rows = await link.CallAsync(client => client.ListRowsAsync(cancel), cancel);
        var (compared, differing) = (0, 0);
        List<ComparisonJson> shown = [];
        foreach (var row in rows.Where(row => name is null || row.Name.Equals(name)))
        {
            if (await link.CompareAsync(row.Incarnation, cancel) is not { } result)
                continue;
            (compared, differing) = (compared + 1, differing + (result.Differ ? 1 : 0));
            if (name is not null || result.Differ || result.Replicas.Any(replica => replica.Digest is null))
                shown.Add(ComparisonOf(row.Name, result));
        }

        if (name is not null && compared == 0)
            throw CliFailure.Refused(AisStatus.NotExist, $"no checkpoint {name}");
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, new(compared, differing, shown), CommandShapes.Default.VerifyJson);
        else
            WriteText(invocation.Terminal.Out, compared, differing, shown);
        if (differing > 0)
            throw new CliFailure(
                ExitCode.ReplicasDiffer, $"the replicas of {Checkpoints(differing)} differ", "save each host's copy with 'checkpoint export --socket PATH', then restart the host whose digest is wrong");
    }

    private static void WriteText(TextWriter output, int compared, int differing, List<ComparisonJson> shown)
    {
        foreach (var result in shown)
        {
            output.WriteLine($"{result.SafCkpt} at update {result.Position}: {(result.Differ ? "the replicas differ" : "no difference")}");
            foreach (var (node, sections, bytes, digest) in result.Replicas)
                output.WriteLine(digest is null ? $"  {node}  quarantined" : $"  {node}  {digest[..Math.Min(digest.Length, DigestDigitsShown)]}  {sections} sections, {bytes} bytes");
        }

        output.WriteLine($"{Checkpoints(compared)} compared, {differing} with replicas that differ");
    }

    private static ComparisonJson ComparisonOf(CheckpointName name, ReplicasCompared result) => new(
        name.ToString(),
        result.Position,
        result.Differ,
        result.Replicas.Select(replica => new DigestJson(replica.NodeName, replica.Sections, replica.Bytes, replica.Digest)));

    private static string Checkpoints(int count) => count == 1 ? "1 checkpoint" : $"{count} checkpoints";
}

internal sealed record VerifyJson(int Compared, int Differing, IEnumerable<ComparisonJson> Checkpoints);

internal sealed record ComparisonJson(string SafCkpt, long Position, bool Differ, IEnumerable<DigestJson> Replicas);

internal sealed record DigestJson(string Node, int Sections, long Bytes, string? Digest);
