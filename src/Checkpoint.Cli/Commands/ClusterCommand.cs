using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using Checkpoint.Cli.Clusters;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Commands;

/// <summary>Sets up and changes a cluster of machines with systemd, TLS and etcd.</summary>
public static class ClusterCommand
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    public static Command Build(CommandTree tree) => new("cluster", "Set up and change a cluster of several machines, with TLS and etcd")
    {
        Init(tree), Install(tree), Replace(tree), Add(tree), Remove(tree), Renew(tree),
    };

    private static Command Init(CommandTree tree)
    {
        var path = new Argument<string>("DIR") { Description = "A new directory for the bundles and the certificate authority" };
        var names = new Argument<string[]>("MACHINE") { Description = "The DNS names or IPv4 addresses of 3 to 9 machines", Arity = ArgumentArity.OneOrMore };
        var user = new Option<string?>("--redis-user") { Description = "Serve Redis clients, and make this user with 16 databases", HelpName = "NAME" };
        var port = Values.Number<int>("--redis-port", $"The port for them [default: {ClusterFiles.DefaultRedisPort}]", "PORT");
        var proxy = new Option<bool>("--haproxy") { Description = "Also write HAProxy's file, for Redis clients that need one address" };
        var settings = new Option<string[]>("--set") { Description = "A line of HOCON for all hosts; repeatable", HelpName = "KEY=VALUE" };
        var command = new Command("init", "Write a bundle of certificates and settings for each machine") { path, names, user, port, proxy, settings };
        SetAction(tree, command, (invocation, parsed, _) =>
        {
            var redisUser = parsed.GetValue(user);
            if (redisUser is null && (parsed.GetValue(proxy) || parsed.GetValue(port) is not null))
                throw new CliFailure(ExitCode.Usage, "--haproxy and --redis-port need --redis-user");
            CheckSettings(parsed.GetValue(settings) ?? []);
            var plan = ClusterPlan.Of(Guid.NewGuid(), parsed.GetRequiredValue(names), RedisPortOf(parsed.GetValue(port)), parsed.GetValue(proxy));
            using var directory = ClusterDirectory.Create(parsed.GetRequiredValue(path), parsed.GetValue(settings) ?? [], redisUser, invocation.Terminal.Clock);
            directory.Save(plan);
            new BundleReport(invocation.Terminal.Out, directory).Created(plan, redisUser);
            return Task.CompletedTask;
        });
        return command;
    }

    private static Command Install(CommandTree tree)
    {
        var path = new Argument<string>("BUNDLE") { Description = "This machine's bundle" };
        var dryRun = new Option<bool>("--dry-run") { Description = "Make the checks and print the steps, but change nothing" };
        var missing = new Option<bool>("--allow-missing") { Description = "Restart the host although one is missing, if another holds everything" };
        var command = new Command("install", "Set this machine up from its bundle, and start it; waits up to 5 minutes, or --timeout")
        {
            path, dryRun, missing,
        };
        SetAction(tree, command, (invocation, parsed, cancel) =>
        {
            var terminal = invocation.Terminal;
            var bundle = Bundle.Read(parsed.GetRequiredValue(path));
            if (!Environment.IsPrivilegedProcess)
                throw new CliFailure(ExitCode.NotPermitted, "only root can check and set up a machine", "run it with sudo");
            var timeout = invocation.HasOwnTimeout ? TimeSpan.FromTicks(invocation.Budget.Left / TimeSpan.NanosecondsPerTick) : StartTimeout;
            var installer = new Installer(
                new LocalSystem(terminal.Clock, cancel), Environment.ProcessPath!, timeout, Say, warning => FailureReport.Warn(terminal, [warning], json: false));
            return installer.RunAsync(bundle, parsed.GetValue(dryRun), parsed.GetValue(missing));

            void Say(string line)
            {
                terminal.Out.WriteLine(line);
                terminal.Flush();
            }
        });
        return command;
    }

    private static Command Replace(CommandTree tree)
    {
        var name = new Argument<string>("MACHINE") { Description = "The lost machine" };
        var successor = new Argument<string?>("NEW") { Description = "The new machine, if it has another name", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("replace", "Write the bundle for a machine that takes the place of a lost one") { name, successor };
        return WithDirectory(tree, command, (parsed, directory, report) =>
        {
            var before = directory.ReadPlan();
            var lost = before.Find(parsed.GetRequiredValue(name));
            var after = before.Replace(lost, parsed.GetValue(successor));
            directory.Save(after);
            report.Joins(after, after.Find(parsed.GetValue(successor) ?? lost.Name));
            report.Consequences(before, after);
        });
    }

    private static Command Add(CommandTree tree)
    {
        var name = new Argument<string>("MACHINE") { Description = "The new machine" };
        var etcd = new Option<bool>("--etcd") { Description = "It also gets a member of etcd; five members survive the loss of two" };
        var mirror = new Option<bool>("--mirror") { Description = "It runs a mirror at another site, and no host of this cluster" };
        var command = new Command("add", "Write the bundle for a further machine") { name, etcd, mirror };
        return WithDirectory(tree, command, (parsed, directory, report) =>
        {
            var before = directory.ReadPlan();
            if (parsed.GetValue(mirror) && parsed.GetValue(etcd))
                throw new CliFailure(ExitCode.Usage, "--mirror and --etcd exclude each other, because no commit may wait for another site");
            var added = parsed.GetRequiredValue(name);
            var after = parsed.GetValue(mirror) ? before.AddMirror(added) : before.Add(added, parsed.GetValue(etcd));
            directory.Save(after);
            report.Joins(after, after.Find(added));
            report.Consequences(before, after);
        });
    }

    private static Command Remove(CommandTree tree)
    {
        var name = new Argument<string>("MACHINE") { Description = "The machine that leaves" };
        var command = new Command("remove", "Take a machine out of the bundles; 'drain' takes its host out of the running cluster") { name };
        return WithDirectory(tree, command, (parsed, directory, report) =>
        {
            var before = directory.ReadPlan();
            var after = before.Remove(before.Find(parsed.GetRequiredValue(name)));
            directory.Save(after);
            report.Consequences(before, after);
        });
    }

    private static Command Renew(CommandTree tree)
    {
        var step = Values.Number<int>(
            "--authority-step",
            "Replace the certificate authority: 1 adds a new one, 2 lets it issue the certificates, and 3 removes the old one",
            "N");
        var found = new Option<bool>("--found") { Description = "The bundles found the cluster again, after the loss of all machines" };
        var command = new Command("renew", "Write all bundles again, with new certificates and the directory's settings and users") { step, found };
        return WithDirectory(tree, command, (parsed, directory, report) =>
        {
            var plan = directory.ReadPlan();
            if (parsed.GetValue(found))
                plan = plan.FoundAgain();
            if (parsed.GetValue(step) is not null && directory.HasExpiredAuthority(plan))
            {
                plan = plan.WithNewAuthority();
                directory.CreateAuthority(plan.IssuingAuthority());
                directory.Save(plan);
                report.Reissued(plan);
                return;
            }

            if (parsed.GetValue(step) is { } number)
                plan = plan.TakeAuthorityStep(number);
            if (parsed.GetValue(step) == 1)
                directory.CreateAuthority(plan.IssuingAuthority() + 1);
            var validUntil = directory.Save(plan);
            report.Renewed(plan, validUntil);
        });
    }

    /// <summary>Only a host knows the keys, so <c>cluster install</c> checks the rest.</summary>
    private static void CheckSettings(string[] lines)
    {
        try
        {
            HoconText.CheckSyntax(string.Join('\n', lines), "--set");
        }
        catch (HoconException fault)
        {
            throw new CliFailure(ExitCode.Usage, fault.Message, "--set takes KEY=VALUE, as a line of HOCON");
        }
    }

    private static int RedisPortOf(int? port) => port switch
    {
        null => ClusterFiles.DefaultRedisPort,
        < 1024 or > IPEndPoint.MaxPort => throw new CliFailure(ExitCode.Usage, $"--redis-port must be from 1024 to {IPEndPoint.MaxPort}"),
        (>= ClusterFiles.LinkPort and <= ClusterFiles.HttpPort) or ClusterFiles.EtcdClientPort or ClusterFiles.EtcdPeerPort =>
            throw new CliFailure(ExitCode.Usage, $"the cluster needs port {port} itself"),
        _ => port.Value,
    };

    private static Command WithDirectory(CommandTree tree, Command command, Action<ParseResult, ClusterDirectory, BundleReport> change)
    {
        var path = new Argument<string>("DIR") { Description = "The directory that 'cluster init' has made" };
        command.Arguments.Insert(0, path);
        SetAction(tree, command, (invocation, parsed, _) =>
        {
            using var directory = ClusterDirectory.Open(parsed.GetRequiredValue(path), invocation.Terminal.Clock);
            var report = new BundleReport(invocation.Terminal.Out, directory);
            change(parsed, directory, report);
            if (directory.KeepsEditedProxy)
                report.EditedProxy();
            if (directory.DropsRedisUsers)
                report.NoRedisUsers();
            return Task.CompletedTask;
        });
        return command;
    }

    private static void SetAction(CommandTree tree, Command command, Func<Invocation, ParseResult, CancellationToken, Task> run) =>
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            try
            {
                await run(invocation, parsed, cancel);
            }
            catch (Exception fault)
                when (fault is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException or FormatException)
            {
                throw new CliFailure(ExitCode.LocalFile, $"'cluster {command.Name}' cannot use a file: {fault.Message}");
            }
        });
}
