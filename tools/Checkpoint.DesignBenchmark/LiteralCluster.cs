using System.Diagnostics;
using Akka.Actor;
using Checkpoint.DesignBenchmark.Literal;
using Checkpoint.Launcher;

namespace Checkpoint.DesignBenchmark;

/// <summary>Three nodes of the literal design, and their client.</summary>
internal sealed class LiteralCluster(string hocon) : IAsyncDisposable
{
    private readonly Servers _servers = new();
    private readonly int[] _ports = LoopbackPorts.Free(3);
    private readonly ActorSystem _system = LiteralSystem.Start($"akka.actor.provider = remote\n{hocon}");

    public async Task<WritePath[]> StartAsync(CancellationToken cancel)
    {
        // A node that finds no cluster would wait for seconds before it tries again.
        var contact = StartNode(_ports[0]);
        await WaitForLineAsync(contact, LiteralNode.Joined, cancel);
        Process[] nodes = [contact, StartNode(_ports[1]), StartNode(_ports[2])];
        foreach (var node in nodes)
        {
            await WaitForLineAsync(node, LiteralNode.Ready, cancel);
            _ = node.StandardOutput.BaseStream.CopyToAsync(Console.OpenStandardError(), cancel);
        }

        var client = new LiteralClient(_system, LiteralSystem.AddressAt(_ports[0]));
        var dictionary = await client.CreateAsync(MapKind.LwwDictionary, onContact: true);
        var far = await client.CreateAsync(MapKind.DeltaMap, onContact: false);
        var near = await client.CreateAsync(MapKind.DeltaMap, onContact: true);
        return
        [
            PathTo("Literal, Akka's dictionary", dictionary.Path.Name),
            PathTo("Literal, own map, entity on another node", far.Path.Name),
            PathTo("Literal, own map", near.Path.Name),
            PathTo("Literal, own map, directly to the entity", near.Path.Name, near),
        ];

        WritePath PathTo(string row, string name, IActorRef? entity = null) => new(
            row,
            _servers,
            (section, data) => new ValueTask(client.CallAsync(new Write(client.NextId(), name, section, data), entity)),
            async section => await client.CallAsync(new Read(client.NextId(), name, section), entity));
    }

    public async ValueTask DisposeAsync()
    {
        using (_servers)
            await _system.Terminate();
    }

    private static async Task WaitForLineAsync(Process node, string wanted, CancellationToken cancel)
    {
        while (true)
        {
            var line = await node.StandardOutput.ReadLineAsync(cancel).AsTask().WaitAsync(LiteralSystem.Patience, cancel);
            if (line is null)
                throw new InvalidOperationException("A node of the literal design ended during its start.");
            if (line == wanted)
                return;
            if (line != LiteralNode.Joined)
                await Console.Error.WriteLineAsync(line, cancel);
        }
    }

    private Process StartNode(int port)
    {
        string[] arguments = [typeof(LiteralNode).Assembly.Location, "node", $"{port}", $"{_ports[0]}", "--hocon", hocon];
        var start = new ProcessStartInfo(Servers.DotNet, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.KillOnParentExit = true;
        // Our host has these too. Without the threshold, large batches would cause full collections.
        start.Environment["DOTNET_GCgen0size"] = "1000000";
        start.Environment["DOTNET_GCLOHThreshold"] = "200000";
        var node = Process.Start(start)!;
        _servers.Add(node);
        return node;
    }
}
