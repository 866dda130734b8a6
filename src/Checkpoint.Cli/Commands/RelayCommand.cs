using System.CommandLine;
using System.Runtime.InteropServices;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Hosts;
using Checkpoint.Client;
using Checkpoint.Launcher;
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
        var set = new Option<string[]>("--set") { Description = "A further setting, as in a relay's file; repeatable", HelpName = "KEY=VALUE" };
        var program = HostProgram.Option();
        var command = new Command("relay", "Offer the local socket on a machine without a host, until Ctrl-C") { hosts, listen, set, program };
        tree.SetAction(command, Task<int> (invocation, parsed, _) =>
        {
            var terminal = invocation.Terminal;
            var places = EndpointPlace.AllOf(parsed.GetRequiredValue(hosts), "HOSTS", invocation.Host.Proof);
            var socket = parsed.GetValue(listen) ?? DefaultPath(terminal.Variable);
            if (socket.Length == 0)
                throw new CliFailure(ExitCode.Usage, "--listen needs the path of a socket");
            var settings = SettingsOf(places, Path.GetFullPath(socket), invocation.Json).Concat(parsed.GetValue(set) ?? []);
            var start = DotNetProgram.Command(parsed.GetValue(program) ?? HostProgram.Find(terminal, prefersOwn: true));
            terminal.Flush();
            Execute([.. start, "--config", "/dev/null", .. settings.SelectMany(setting => new[] { "--set", setting })]);
            throw new CliFailure(ExitCode.LocalFile, $"{start[^1]} cannot be started: {Marshal.GetLastPInvokeErrorMessage()}");
        });
        return command;
    }

    private static string DefaultPath(Func<string, string?> variable) =>
        variable(SocketCandidates.Variable) is { Length: > 0 } named ? named
        : variable("HOME") is { Length: > 0 } home && !Environment.IsPrivilegedProcess && !DefaultSocket.IsHostInstalled()
            ? DefaultSocket.OfServe(home)
            : DefaultSocket.OfSystem;

    private static IEnumerable<string> SettingsOf(EndpointPlace[] places, string socket, bool isJson)
    {
        (string Key, string Value)[] values =
        [
            ("gateway.socket", socket), ("data-directory", $"{socket}.relay"), ("log.format", isJson ? "json" : ""),
            .. places[0].Proof.RelaySettings(),
        ];
        return values.Where(value => value.Value.Length > 0)
            .Select(value => $"checkpoint.{value.Key}={HoconText.Quoted(value.Value)}")
            .Append($"checkpoint.relay.hosts=[{string.Join(',', places.Select(place => HoconText.Quoted(place.Name)))}]");
    }

    /// <summary>Returns only if it fails.</summary>
    private static void Execute(string[] command) => _ = execv(command[0], [.. command, null]);

    [DllImport("libc", SetLastError = true, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    private static extern int execv([MarshalAs(UnmanagedType.LPUTF8Str)] string path, string?[] arguments);
}
