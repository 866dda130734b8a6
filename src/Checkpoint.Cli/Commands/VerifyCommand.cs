using System.CommandLine;
using System.Text.Json;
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
        List<(CheckpointName Name, ReplicasCompared Result)> shown = [];
        foreach (var row in rows.Where(row => name is null || row.Name.Equals(name)))
        {
            if (await link.CompareAsync(row.Incarnation, cancel) is not { } result)
                continue;
            (compared, differing) = (compared + 1, differing + (result.Differ ? 1 : 0));
            if (name is not null || result.Differ || result.Replicas.Any(replica => replica.Digest is null))
                shown.Add((row.Name, result));
        }

        if (name is not null && compared == 0)
            throw CliFailure.Refused(AisStatus.NotExist, $"no checkpoint {name}");
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, json => WriteJson(json, compared, differing, shown));
        else
            WriteText(invocation.Terminal.Out, compared, differing, shown);
        if (differing > 0)
            throw new CliFailure(
                ExitCode.ReplicasDiffer, $"the replicas of {Checkpoints(differing)} differ", "save each host's copy with 'checkpoint export --socket PATH', then restart the host whose digest is wrong");
    }

    private static void WriteText(TextWriter output, int compared, int differing, List<(CheckpointName Name, ReplicasCompared Result)> shown)
    {
        foreach (var (name, result) in shown)
        {
            output.WriteLine($"{name} at update {result.Position}: {(result.Differ ? "the replicas differ" : "no difference")}");
            foreach (var (node, sections, bytes, digest) in result.Replicas)
                output.WriteLine(digest is null ? $"  {node}  quarantined" : $"  {node}  {digest[..Math.Min(digest.Length, DigestDigitsShown)]}  {sections} sections, {bytes} bytes");
        }

        output.WriteLine($"{Checkpoints(compared)} compared, {differing} with replicas that differ");
    }

    private static void WriteJson(Utf8JsonWriter json, int compared, int differing, List<(CheckpointName Name, ReplicasCompared Result)> shown)
    {
        json.WriteStartObject();
        json.WriteNumber("compared", compared);
        json.WriteNumber("differing", differing);
        json.WriteStartArray("checkpoints");
        foreach (var (name, result) in shown)
        {
            json.WriteStartObject();
            json.WriteString("safCkpt", name.ToString());
            json.WriteNumber("position", result.Position);
            json.WriteBoolean("differ", result.Differ);
            json.WriteStartArray("replicas");
            foreach (var replica in result.Replicas)
            {
                json.WriteStartObject();
                json.WriteString("node", replica.NodeName);
                json.WriteNumber("sections", replica.Sections);
                json.WriteNumber("bytes", replica.Bytes);
                json.WriteString("digest", replica.Digest);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static string Checkpoints(int count) => count == 1 ? "1 checkpoint" : $"{count} checkpoints";
}
