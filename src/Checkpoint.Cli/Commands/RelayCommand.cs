using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Serving;
using Checkpoint.Client;
using Checkpoint.Protocol;

namespace Checkpoint.Cli.Commands;

/// <summary>Replaces this process with <c>checkpointd</c> as a relay.</summary>
public static class RelayCommand
{
    public static Command Build(CommandTree tree)
    {
        var hosts = new Argument<string>("HOSTS") { Description = "HOST[:PORT] with commas between them, or a connection string" };
        var listen = new Option<string?>("--listen")
        {
            Description = "The socket to offer [default: the one that programs use without an option]",
            HelpName = "SOCKET",
        };
        var member = new Option<bool>("--member") { Description = "Make this machine a node of the membership service" };
        var set = new Option<string[]>("--set") { Description = "A further setting, as in a relay's file; repeatable", HelpName = "KEY=VALUE" };
        var program = HostProgram.Option();
        var command = new Command("relay", "Offer the local socket on a machine without a host, until Ctrl-C")
        {
            hosts, listen, member, set, program,
        };
        tree.SetAction(command, Task<int> (invocation, parsed, cancel) =>
        {
            var terminal = invocation.Terminal;
            var socket = parsed.GetValue(listen) ?? DefaultPath(terminal.Variable);
            if (socket.Length == 0)
                throw new CliFailure(ExitCode.Usage, "--listen needs the path of a socket");
            RemoveLinkOfServe(Path.GetFullPath(socket), terminal.Variable("HOME"));
            var settings = SettingsOf("relay", parsed.GetRequiredValue(hosts), Path.GetFullPath(socket), $"{Path.GetFullPath(socket)}.relay", invocation)
                .Concat(parsed.GetValue(member) ? ["checkpoint.relay.member=on"] : [])
                .Concat(parsed.GetValue(set) ?? []);
            throw HostProgram.Execute(terminal, parsed.GetValue(program), settings, cancel);
        });
        return command;
    }

    private static string DefaultPath(Func<string, string?> variable) =>
        variable(SocketCandidates.Variable) is { Length: > 0 } named ? named
        : variable("HOME") is { Length: > 0 } home && !Environment.IsPrivilegedProcess && !DefaultSocket.IsHostInstalled()
            ? DefaultSocket.OfServe(home)
            : DefaultSocket.OfSystem;

    private static void RemoveLinkOfServe(string socket, string? home)
    {
        if (string.IsNullOrEmpty(home) || socket != DefaultSocket.OfServe(home) || new FileInfo(socket).LinkTarget is null)
            return;
        using var link = new DefaultLink(home);
        if (link.Path is null)
            throw new CliFailure(ExitCode.LocalFile, $"{socket} cannot be used, because {link.WhyNotOwned}", "name another socket with --listen");
        File.Delete(socket);
    }

    /// <param name="role">The block that names the hosts: relay or mirror.</param>
    internal static IEnumerable<string> SettingsOf(string role, string hosts, string socket, string data, Invocation invocation)
    {
        var places = hosts.AsSpan().ContainsAny(';', '=') ? EndpointPlace.AllOf(hosts, "HOSTS", invocation.Host.Credentials) : null;
        var addresses = places?.Select(place => place.Name) ?? hosts.Split(',', StringSplitOptions.TrimEntries);
        (string Key, string Value)[] values =
        [
            ("gateway.socket", socket), ("data-directory", data), ("log.format", invocation.Json ? "json" : ""),
            .. (places?[0].Proof ?? invocation.Host.Proof).SettingsOf(role),
        ];
        return values.Where(value => value.Value.Length > 0)
            .Select(value => $"checkpoint.{value.Key}={HoconText.Quoted(value.Value)}")
            .Append($"checkpoint.{role}.hosts=[{string.Join(',', addresses.Select(HoconText.Quoted))}]");
    }
}
