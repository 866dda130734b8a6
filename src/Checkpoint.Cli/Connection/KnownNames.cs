using System.CommandLine;
using Checkpoint.Cli.Hosts;
using Checkpoint.Client;

namespace Checkpoint.Cli.Connection;

/// <summary>What only a host knows of what may be typed: names of checkpoints and nodes, for shells that complete them.</summary>
internal sealed class KnownNames(Terminal terminal, HostOptions host, ValueOption<long> timeout)
{
    /// <summary>Nanoseconds, where the line has no --timeout. Somebody has pressed a key and waits.</summary>
    private const long Patience = AisTime.NanosecondsPerSecond;

    public void AddTo(Command command)
    {
        foreach (var argument in command.Arguments)
        {
            argument.HelpName ??= argument.Name; // Else --help asked the host, and showed the names that there are instead.
            if (argument.Name == "NAME")
                argument.CompletionSources.Add(context => Ask(context.ParseResult, CheckpointsAsync));
            else if (argument.Name == "NODE")
                argument.CompletionSources.Add(context => Ask(context.ParseResult, NodesAsync));
        }
    }

    /// <returns>Nothing without a host that answers soon: a shell has no place for messages.</returns>
    private IEnumerable<string> Ask(ParseResult parsed, Func<HostLink, Task<IEnumerable<string>>> ask)
    {
        var budget = new TimeBudget(parsed.GetResult(timeout) is null ? Patience : timeout.Of(parsed), terminal.Clock);
        return Task.Run(async () =>
        {
            try
            {
                await using var link = await HostLink.ConnectAsync(host.Of(parsed).Places(), new HostStart(terminal.Variable), budget, terminal.Clock, CancellationToken.None);
                return await ask(link);
            }
            catch (Exception fault) when (fault is CliFailure or CheckpointException)
            {
                return [];
            }
        }).GetAwaiter().GetResult();
    }

    private static async Task<IEnumerable<string>> CheckpointsAsync(HostLink link) =>
        (await link.CallAsync(client => client.ListRowsAsync(), CancellationToken.None)).Select(row => row.Name.ToString());

    private static async Task<IEnumerable<string>> NodesAsync(HostLink link) =>
        (await link.AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), CancellationToken.None)).Nodes.Select(node => node.NodeName);
}
