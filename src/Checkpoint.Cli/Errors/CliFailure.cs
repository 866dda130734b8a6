using Checkpoint.Client.Connection;

namespace Checkpoint.Cli;

/// <summary>A command cannot go on, for a reason that its user can understand and act upon. Never shown with a stack trace.</summary>
/// <param name="exitCode">One of <see cref="Cli.ExitCode"/>.</param>
/// <param name="message">What, which value, which limit.</param>
/// <param name="next">What to type or do next; null when there is nothing to say.</param>
/// <param name="status">The service's answer, when it was one.</param>
public sealed class CliFailure(int exitCode, string message, string? next = null, AisStatus? status = null) : Exception(message)
{
    /// <summary>Ends the message when the connection has ended.</summary>
    internal const string Doubt = "; what was on its way may have been done";

    public int ExitCode { get; } = exitCode;

    public string? Next { get; } = next;

    public AisStatus? Status { get; } = status;

    /// <summary>No host has taken the connection, as during a restart.</summary>
    public bool IsHostAway { get; init; }

    /// <summary>The service said no, or that it does not know.</summary>
    public static CliFailure Refused(AisStatus status, string? reason, string? next = null) =>
        new(Cli.ExitCode.Of(status), string.IsNullOrEmpty(reason) ? "the service gave no reason" : reason, next ?? StatusText.Advice(status), status);

    /// <summary>The same for a command that only reads, which leaves no doubt about what was done.</summary>
    public CliFailure OfRead() => new(
        ExitCode,
        Message.Replace(ConnectionState.Doubt, "", StringComparison.Ordinal).Replace(Doubt, "", StringComparison.Ordinal),
        Next == StatusText.Advice(AisStatus.Timeout)
            ? "nothing was changed: repeat it, or give more time with --timeout. 'checkpoint status' shows what the host waits for"
            : Next,
        Status);
}
