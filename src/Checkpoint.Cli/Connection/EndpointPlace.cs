using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Checkpoint.Client.Connection;

namespace Checkpoint.Cli.Connection;

/// <summary>The TCP endpoint of a host's gateway, on this machine or another one.</summary>
/// <param name="Proof">What the hosts ask of whoever comes from elsewhere.</param>
internal sealed record EndpointPlace(string Host, int Port, string Source, ClientProof Proof) : HostPlace($"{Host}:{Port}", Source)
{
    /// <summary>What <c>hocon/node-production.conf</c> gives it.</summary>
    public const int StandardPort = 4712;

    /// <param name="text"><c>host:port</c>, or a host alone.</param>
    /// <exception cref="CliFailure">It is neither.</exception>
    public static EndpointPlace Of(string text, string source, ClientProof proof)
    {
        var (host, port) = HostNames.ParseEndpoint(text) ?? HostNames.ParseEndpoint($"{text}:{StandardPort}")
            ?? throw new CliFailure(ExitCode.Usage, $"{source}: '{Passwords.Hidden(text)}' is not HOST:PORT", "a port is 1 to 65535, an IPv6 address stands in brackets");
        return new EndpointPlace(host, port, source, proof);
    }

    /// <param name="text">One host, or a connection string.</param>
    /// <exception cref="CliFailure">It is neither.</exception>
    public static EndpointPlace[] AllOf(string text, string source, Credentials credentials)
    {
        if (text.IndexOfAny([',', ';', '=']) < 0)
            return [Of(text, source, credentials.With(null))];
        List<string> faults = [];
        var options = Client.ConnectionString.Read(text, source, new(), faults);
        if (faults.Count > 0 || options.ContactPoints.Count == 0)
            throw new CliFailure(
                ExitCode.Usage,
                Passwords.Hidden(faults.FirstOrDefault() ?? $"{source} names no host"),
                "give HOST:PORT, or a connection string as 'checkpoint serve' prints it; use --socket for a socket");
        var proof = credentials.With(options);
        return [.. options.ContactPoints.Select(contact => Of(contact, source, proof))];
    }

    public override async Task<GatewayGreeting> GreetAsync(SessionProtocol.Hello hello, TimeSpan patience, TimeProvider clock, CancellationToken cancel)
    {
        try
        {
            return await Task.Run(() => EndpointGreeting.Connect(Proof, Host, Port, patience, clock, hello, AnswerBytesMax), cancel).WaitAsync(cancel);
        }
        catch (IOException fault) when (fault.GetBaseException() is EndOfStreamException or AuthenticationException or SocketException { SocketErrorCode: SocketError.ConnectionReset })
        {
            // What is not let in is told nothing.
            var why = fault.GetBaseException() is AuthenticationException ? $": {fault.Message}" : "";
            throw new CliFailure(
                ExitCode.Unreachable,
                $"{Name} ({Source}) answers, and does not let this command in{why}",
                Proof.Files.Length == 0
                    ? "show what it asks for: --certificate FILE where its cluster has TLS, else --secret-file FILE (docs/CLI.md, \"Another machine's host\")"
                    : $"this command has used {Proof.Files}, which has to be of its cluster, and the port that of its remoting or its checkpoint.gateway.endpoint ({StandardPort})");
        }
        catch (Exception fault) when (fault is IOException or WireFormatException)
        {
            throw new HostAwayException(fault.Message);
        }
        catch (ArgumentException fault)
        {
            throw new CliFailure(ExitCode.LocalFile, fault.Message, "--secret-file and --certificate name what the hosts ask for (docs/CLI.md, \"Another machine's host\")");
        }
    }

    public override async Task<bool> IsOpenAsync(EndPoint reached, CancellationToken cancel)
    {
        using var probe = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await probe.ConnectAsync(reached, cancel);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
