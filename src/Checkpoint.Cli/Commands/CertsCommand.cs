using System.CommandLine;
using System.Security.Cryptography;
using Checkpoint.Cli.Certificates;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Commands;

/// <summary>Certificates for clusters that have no authority of their own yet.</summary>
public static class CertsCommand
{
    public static Command Build(CommandTree tree)
    {
        var directory = new Argument<string>("DIR") { Description = "The output directory; an existing authority in it is reused" };
        var hosts = new Option<string[]>("--host")
        {
            Description = "A name or address of a host, with its other names after commas; repeatable",
            HelpName = "NAME[,NAME]",
            Required = true,
        };
        var init = new Command("init", "Create a certificate authority, and a key and certificate for each host; print the settings for them") { directory, hosts };
        tree.SetAction(init, (invocation, parsed, _) => Run(invocation, Path.GetFullPath(parsed.GetRequiredValue(directory)), parsed.GetRequiredValue(hosts)));
        return new Command("certs", "Manage certificates for mutual TLS between hosts and remote clients") { init };
    }

    private static Task Run(Invocation invocation, string directory, string[] hosts)
    {
        var all = hosts.Select(host => host.Split(',')).ToList();
        if (all.SelectMany(names => names).FirstOrDefault(name => !HostNames.IsHostName(name)) is { } wrong)
            throw new CliFailure(ExitCode.Usage, $"'{wrong}' is not a host name or an address");
        if (all.Select(names => names[0]).Append(CertificateAuthority.Name).GroupBy(name => name).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new CliFailure(ExitCode.Usage, $"two certificates would be called {twice.Key}; nothing was made");
        var files = all.SelectMany(names => new[] { CertificateAuthority.CertificateOf(directory, names[0]), CertificateAuthority.KeyOf(directory, names[0]) }).ToList();
        if (files.FirstOrDefault(File.Exists) is { } taken)
            throw new CliFailure(ExitCode.LocalFile, $"{taken} exists; nothing was made", "leave that host out, or move its files away first");
        try
        {
            using var authority = CertificateAuthority.In(directory, invocation.Terminal.Clock);
            foreach (var names in all)
                authority.Issue(names);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new CliFailure(ExitCode.LocalFile, $"no certificates can be made in {directory}: {fault.Message}");
        }

        Report(invocation, directory, [.. all.Select(names => names[0])]);
        return Task.CompletedTask;
    }

    private static void Report(Invocation invocation, string directory, IReadOnlyList<string> hosts)
    {
        var terminal = invocation.Terminal;
        var authority = CertificateAuthority.CertificateOf(directory, CertificateAuthority.Name);
        if (invocation.Json)
        {
            var issued = hosts.Select(host => new CertificateJson(
                host, CertificateAuthority.CertificateOf(directory, host), CertificateAuthority.KeyOf(directory, host)));
            JsonOutput.Document(terminal, new(authority, issued), CommandShapes.Default.CertsJson);
            return;
        }

        foreach (var host in hosts)
        {
            terminal.Out.WriteLine($$"""
                # {{host}}
                checkpoint.tls {
                  enabled = on
                  certificate = "{{CertificateAuthority.CertificateOf(directory, host)}}"
                  key = "{{CertificateAuthority.KeyOf(directory, host)}}"
                  authority = "{{authority}}"
                }

                """);
        }

        terminal.Error.WriteLine("Each host needs its own .pem and .key, readable for its user, and authority.pem; addresses of seeds begin with akka.ssl.tcp.");
        terminal.Error.WriteLine($"Keep {CertificateAuthority.KeyOf(directory, CertificateAuthority.Name)} to yourself: anyone who has it can join the cluster.");
    }
}

internal sealed record CertsJson(string Authority, IEnumerable<CertificateJson> Hosts);

internal sealed record CertificateJson(string Host, string Certificate, string Key);
