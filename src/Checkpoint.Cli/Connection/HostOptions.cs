using System.CommandLine;

namespace Checkpoint.Cli.Connection;

/// <summary>The options of every command that say which host it talks to, and as whom.</summary>
internal sealed class HostOptions(Func<string, string?> environment)
{
    public const string HostVariable = "CHECKPOINT_HOST";
    public const string SecretVariable = "CHECKPOINT_SECRET_FILE";
    public const string CertificateVariable = "CHECKPOINT_CERTIFICATE";
    public const string ServerNameVariable = "CHECKPOINT_SERVER_NAME";

    private static readonly string[] WithoutHost = ["serve", "host", "demo", "config", "certs", "users", "completion", "manual"];

    private readonly Option<string?> _socket = Text("--socket", "PATH", "The host's Unix socket. Else: $CHECKPOINT_SOCKET, a host kept by run.sh --keep, /run/checkpoint/checkpoint.sock, or that of 'checkpoint serve'");
    private readonly Option<string?> _host = Text("--host", "HOST[:PORT]", $"A host elsewhere: its remoting port, or that of its checkpoint.gateway.endpoint ({EndpointPlace.StandardPort}); or a connection string. Else: ${HostVariable}");
    private readonly Option<string?> _secret = Text("--secret-file", "FILE", $"For --host: the file of the hosts' checkpoint.secret-file. Else: ${SecretVariable}");
    private readonly Option<string?> _certificate = Text("--certificate", "FILE", $"For --host: a certificate of the hosts' authority, as 'certs init' makes them. Else: ${CertificateVariable}");
    private readonly Option<string?> _serverName = Text("--server-name", "NAME", $"For --host through a forwarded port: the name in the host's certificate. Else: ${ServerNameVariable}");

    private Option[] All => [_socket, _host, _secret, _certificate, _serverName];

    public void AddTo(Command root)
    {
        foreach (var option in All)
            root.Options.Add(option);
    }

    /// <summary>For the help of a command that talks to no host, where they would say nothing, or something else than an option of its own.</summary>
    public void ShowFor(Command command)
    {
        var isUsed = !WithoutHost.Contains(Outermost(command).Name);
        foreach (var option in All)
            option.Hidden = !isUsed || (command.Name == "relay" && (option == _socket || option == _host));
    }

    private static Command Outermost(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent and not RootCommand ? Outermost(parent) : command;

    /// <summary>The credentials on the line that nothing uses. Some commands use them for the hosts that they are given.</summary>
    public IEnumerable<string> Unused(ParseResult parsed) =>
        parsed.GetValue(_host) is not null || IsGivenHosts(parsed.CommandResult.Command)
        || (parsed.GetValue(_socket) is null && environment(HostVariable) is { Length: > 0 })
            ? []
            : new[] { _secret, _certificate, _serverName }.Where(option => parsed.GetValue(option) is not null).Select(option => option.Name);

    public HostChoice Of(ParseResult parsed) => new(
        parsed.GetValue(_socket),
        parsed.GetValue(_host),
        new Credentials(
            new(parsed.GetValue(_secret) ?? "", parsed.GetValue(_certificate) ?? "", parsed.GetValue(_serverName) ?? ""),
            new(Inherited(parsed, _secret, SecretVariable), Inherited(parsed, _certificate, CertificateVariable), Inherited(parsed, _serverName, ServerNameVariable))),
        environment);

    private static bool IsGivenHosts(Command command) => command.Name == "bench" || command.Arguments.Any(argument => argument.Name == "HOSTS");

    /// <summary>An option that is given, even as an empty text, hides its variable.</summary>
    private string Inherited(ParseResult parsed, Option<string?> option, string variable) => parsed.GetValue(option) is null ? environment(variable) ?? "" : "";

    private static Option<string?> Text(string name, string value, string description) => new(name) { Description = description, HelpName = value, Recursive = true };
}
