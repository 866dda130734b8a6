using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Hosts;

namespace Checkpoint.Cli;

/// <summary>One call of one command: what the options that every command has were given as.</summary>
/// <param name="Host">Which one it talks to.</param>
/// <param name="Json">Results as JSON on standard output, failures as JSON on standard error.</param>
/// <param name="Budget">What is left of --timeout.</param>
public sealed record Invocation(Terminal Terminal, HostChoice Host, bool Json, TimeBudget Budget)
{
    /// <summary>For when no host answers here.</summary>
    public HostStart Start => new(Terminal.Variable);

    /// <exception cref="CliFailure">No host answers.</exception>
    public Task<HostLink> ConnectAsync(CancellationToken cancel) =>
        HostLink.ConnectAsync(Host.Places(), Start, Budget, Terminal.Clock, cancel);

    /// <summary>For what goes on by the host's socket, without this program's connection.</summary>
    /// <exception cref="CliFailure">No host of this machine answers, or one elsewhere is named.</exception>
    public Task<HostLink> ConnectHereAsync(CancellationToken cancel) => HostLink.ConnectAsync(Host.Sockets(), Start, Budget, Terminal.Clock, cancel);
}
