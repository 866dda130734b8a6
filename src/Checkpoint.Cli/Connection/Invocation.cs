using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Hosts;

namespace Checkpoint.Cli;

/// <summary>One call of one command: what the options that every command has were given as.</summary>
/// <param name="Host">Which one it talks to.</param>
/// <param name="Json">Results as JSON on standard output, failures as JSON on standard error.</param>
/// <param name="Budget">What is left of --timeout.</param>
public sealed record Invocation(Terminal Terminal, HostChoice Host, bool Json, TimeBudget Budget)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    /// <summary>For when no host answers here.</summary>
    public HostStart Start => new(Terminal.Variable);

    /// <summary>A welcome is asked for again after TRY_AGAIN, which a relay without hosts answers, until the time is over.</summary>
    public bool WaitsForWelcome { get; init; } = true;

    /// <summary>It then also waits for a host that is not running. Otherwise a user who has started none hears of that at once.</summary>
    public bool HasOwnTimeout { get; init; }

    /// <exception cref="CliFailure">No host answers.</exception>
    public Task<HostLink> ConnectAsync(CancellationToken cancel) => ConnectAsync(Host.Places(), cancel);

    /// <summary>For what goes on by the host's socket, without this program's connection.</summary>
    /// <exception cref="CliFailure">No host of this machine answers, or one elsewhere is named.</exception>
    public Task<HostLink> ConnectHereAsync(CancellationToken cancel) => ConnectAsync(Host.Sockets(), cancel);

    /// <summary>The same call, to whoever has this socket.</summary>
    internal Invocation At(string socket) => this with { Host = new(socket, host: null, Host.Credentials, Terminal.Variable) };

    private bool WaitsAfter(CliFailure failure) => WaitsForWelcome && (failure.Status == AisStatus.TryAgain || (failure.IsHostAway && HasOwnTimeout));

    private async Task<HostLink> ConnectAsync(IReadOnlyList<HostPlace> places, CancellationToken cancel)
    {
        using var spell = Budget.Spend();
        while (true)
        {
            try
            {
                return await HostLink.ConnectAsync(places, Start, Budget, spell, Terminal.Clock, cancel);
            }
            catch (CliFailure busy) when (WaitsAfter(busy) && spell.Left > AisTime.FromTimeSpan(2 * RetryPause))
            {
                await Task.Delay(RetryPause, Terminal.Clock, cancel);
            }
        }
    }
}
