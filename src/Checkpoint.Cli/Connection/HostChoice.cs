using Checkpoint.Client.Connection;

namespace Checkpoint.Cli.Connection;

/// <summary>Which host a command talks to: the one that its line names, else the one that the environment names, else one of this machine.</summary>
public sealed class HostChoice
{
    private readonly string? _socket;
    private readonly string? _host;
    private readonly Func<string, string?> _environment;

    /// <param name="socket">Of the line, as <paramref name="host"/> is; null: not named.</param>
    internal HostChoice(string? socket, string? host, Credentials credentials, Func<string, string?> environment) =>
        (_socket, _host, Credentials, _environment) = (socket, host, credentials, environment);

    /// <summary>For hosts that are reached over TCP.</summary>
    internal Credentials Credentials { get; }

    /// <summary>That of <c>--socket</c>; null if the line names none.</summary>
    internal string? Socket => _socket;

    internal ClientProof Proof => Endpoints() is [var first, ..] ? first.Proof : Credentials.With(null);

    /// <summary>The first that answers is used.</summary>
    /// <exception cref="CliFailure">What is named is no address.</exception>
    public IReadOnlyList<HostPlace> Places() => Endpoints() is [_, ..] endpoints ? endpoints : SocketCandidates.Of(_socket, _environment);

    /// <summary>For what can only use a Unix socket.</summary>
    /// <exception cref="CliFailure">A host elsewhere is named.</exception>
    public IReadOnlyList<SocketCandidate> Sockets() => Endpoints() is not [var endpoint, ..]
        ? SocketCandidates.Of(_socket, _environment)
        : throw new CliFailure(
            ExitCode.Usage, $"this needs a host of this machine, and {endpoint.Source} names {endpoint.Name}", $"call it there, without --host and {HostOptions.HostVariable}");

    private EndpointPlace[] Endpoints()
    {
        if (_host is not null && _socket is not null)
            throw new CliFailure(ExitCode.Usage, "--host and --socket exclude each other");
        if (_host is not null)
            return EndpointPlace.AllOf(_host, "--host", Credentials);
        if (_socket is not null || _environment(HostOptions.HostVariable) is not { Length: > 0 } named)
            return [];

        // Within the environment, a variable of its own wins over the connection string.
        return EndpointPlace.AllOf(named, HostOptions.HostVariable, Credentials with { OfOptions = Credentials.With(null) });
    }
}
