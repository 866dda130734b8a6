using System.CommandLine;
using System.Text.Json.Serialization;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Serving;
using Checkpoint.Client;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace Checkpoint.Cli.Commands;

/// <summary>Runs hosts for one user, without a configuration file, until it is interrupted.</summary>
public static class ServeCommand
{
    public static Command Build(CommandTree tree)
    {
        var hosts = Values.Count("--hosts", $"How many hosts, at most {ServeDirectory.HostsMax}", 0, "as many as before, or 1");
        var data = new Option<string?>("--data") { Description = "Where content, secret and logs are kept [default: ~/.checkpoint/data]", HelpName = "DIR" };
        var port = Values.Count("--port", "The first host's port; the live page's is 7 higher", 0, $"the same as before, or {ServePorts.Default}");
        port.HelpName = "PORT";
        var redis = new Option<bool>("--redis") { Description = "Also serve Redis clients, 14 above --port, and print their address" };
        var program = HostProgram.Option();
        var command = new Command("serve", "Run hosts on this machine, with content on disk, until Ctrl-C") { hosts, data, port, redis, program };
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            (tree.EndsInItsOwnTime, tree.IsInterruptedByHangup) = (true, true);
            var terminal = invocation.Terminal;
            var host = Path.GetFullPath(parsed.GetValue(program) ?? HostProgram.Find(terminal, prefersOwn: true));
            using var link = new DefaultLink(terminal.Variable("HOME"));
            using var directory = ServeDirectory.Open(
                parsed.GetValue(data) ?? link.DataDirectory ?? throw new CliFailure(ExitCode.Usage, link.WhyNotOwned!, "name a directory with --data DIR"),
                hosts.Of(parsed),
                port.Of(parsed),
                parsed.GetValue(redis),
                warning => FailureReport.Warn(terminal, [warning], json: false));
            var startedAt = AisTime.Now(terminal.Clock);
            await new ServedHosts(directory, link, host, terminal).RunAsync(OnReadyAsync, cancel);

            async Task OnReadyAsync()
            {
                directory.MarkStarted();
                Announce(invocation, directory, link);
                if (directory.HasStores)
                    FailureReport.Warn(terminal, await RestoredContent.WarningsAsync(directory.ClientOptions, startedAt, cancel), json: false);
            }
        });
        return command;
    }

    private static void Announce(Invocation invocation, ServeDirectory directory, DefaultLink link)
    {
        var terminal = invocation.Terminal;
        var (socket, whyNotFound) = (link.Path ?? directory.SocketOf(0), link.WhyNotOwned ?? WhatWins(terminal));
        var fits = ServeDirectory.FitsSocket(socket);
        var advice = !fits ? $"Programs need the connection string, because the socket's path is longer than {ServeDirectory.SocketMaxBytes} bytes"
            : whyNotFound is null ? "Your programs and commands on this machine need no option"
            : $"Programs need the connection string or the socket, because {whyNotFound}";
        if (invocation.Json)
        {
            var ready = new ServeJson(
                directory.Hosts,
                directory.Path,
                directory.LivePage,
                directory.ContentPage,
                directory.ConnectionString,
                socket,
                directory.RedisAddress,
                IsDefault: fits && whyNotFound is null);
            JsonOutput.Line(terminal, ready, CommandShapes.Default.ServeJson);
        }
        else
        {
            var redis = directory.RedisAddress is { } address ? $"\n  Redis clients       {address}" : "";
            terminal.Out.WriteLine($"""
                ready: {directory.Hosts} {(directory.Hosts == 1 ? "host" : "hosts")}, with data and logs in {directory.Path}
                  live page           {directory.ContentPage}
                  connection string   {directory.ConnectionString}
                  socket              {SocketCandidates.Variable}={socket}{redis}
                {advice}. Press Ctrl-C to stop.
                """);
        }

        terminal.Flush();
    }

    private static string? WhatWins(Terminal terminal) =>
        Array.Find([SocketCandidates.Variable, HostOptions.HostVariable], name => terminal.Variable(name) is { Length: > 0 }) is { } variable ? $"{variable} is set"
        : DefaultSocket.IsHostInstalled() ? "this machine has an installed host" : null;
}

internal sealed record ServeJson(
    int Hosts,
    string Data,
    string LivePage,
    string ContentPage,
    string ConnectionString,
    string Socket,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Redis,
    bool IsDefault);
