using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Protocol;
using Checkpoint.Transport;
using Checkpoint.Transport.Links;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Doctor;

/// <summary>What the seeds say to a host like this one: it is asked as a host that starts asks, from a port of its own, and nobody is joined.</summary>
internal sealed class PeerFindings(HostConfiguration configuration, TimeProvider clock)
{
    private static readonly TimeSpan ConnectPatience = TimeSpan.FromSeconds(3);

    /// <summary>The first use of the journal takes one to five seconds of a calm machine.</summary>
    private static readonly TimeSpan JournalPatience = TimeSpan.FromSeconds(20);

    public async Task<IReadOnlyList<Finding>> RunAsync()
    {
        if (configuration.Options.SecretFile is { Length: > 0 } secret)
        {
            if (!File.Exists(secret))
                return []; // No host has run here yet. Asking would make the file, for whoever asks.
            if (StartFiles.Secret(secret) is { } fault)
                return [new($"checkpoint.secret-file cannot be used: {fault}", "let the host's user, or its group, read it (mode 640), and call this as that user")];
        }

        var self = RemotingAddress.Of(configuration).Known;
        var system = ActorSystem.Create(HostConfiguration.SystemName, BootstrapSetup.Create().WithConfig(Quiet(self).WithFallback(configuration.Akka)));
        try
        {
            var transport = SocketTransport.Of(system)!;
            var seeds = configuration.Seeds.Where(seed => !seed.Equals(self)).ToList();
            var faults = await Task.WhenAll(seeds.Select(seed => Task.Run(() => Connect(transport, seed))));
            var reached = seeds.Where((_, index) => faults[index] is null).ToList();
            return [.. faults.OfType<Finding>(), .. reached.Count == 0 ? [] : await AskAsync(system, reached)];
        }
        finally
        {
            ((ExtendedActorSystem)system).Abort(); // It has joined nobody that it would have to leave.
        }
    }

    /// <summary>Answers come over the connections that it makes: nobody has to reach its own port.</summary>
    private static Config Quiet(Address self) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          loggers = ["Akka.Event.DefaultLogger"]
        }
        {{SocketTransport.Section}} { hostname = "127.0.0.1", port = 0, public-hostname = "{{self.Host}}", public-port = 0 }
        """);

    private static Finding? Connect(SocketTransport transport, Address seed)
    {
        try
        {
            transport.Connect(seed.Host!, seed.Port!.Value, ConnectPatience).Dispose();
            return null;
        }
        catch (Exception fault) when (ThreadSocket.Ends(fault))
        {
            return new($"cannot connect to {seed.Host}:{seed.Port}: {Told(fault)}", AdviceOn(fault, seed));
        }
    }

    /// <summary>Sockets name the address once more.</summary>
    private static string Told(Exception fault) => fault is SocketException { SocketErrorCode: var code } ? new SocketException((int)code).Message : fault.Message;

    internal static string AdviceOn(Exception fault, Address seed) => fault switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "start that host; if it runs, it listens elsewhere, or a firewall refuses the port",
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData } =>
            "add its name to DNS or to /etc/hosts; or take it out of seed-nodes, if that machine is gone",
        SocketException or TimeoutException or OperationCanceledException =>
            $"let TCP port {seed.Port} through the firewalls between the two machines, checkpoint.link.port and checkpoint.gateway.endpoint too; "
            + "or take it out of seed-nodes, if that machine is gone",
        OtherSecretException or NoProofException => "give all hosts the same checkpoint.secret-file, or certificates of one authority",
        _ when fault.GetBaseException() is CertificateException { IsForOtherName: true } => $"give that host a certificate for {seed.Host}",
        _ when fault.GetBaseException() is CertificateException { IsOutOfDate: true } =>
            "renew that host's certificate, and compare the clocks of the two machines",
        _ => "give both hosts certificates of one authority, and the same checkpoint.tls.enabled",
    };

    private async Task<IReadOnlyList<Finding>> AskAsync(ActorSystem system, IReadOnlyList<Address> seeds)
    {
        if (configuration.Options.Journal is { IsSqlite: true, File: var file } && !File.Exists(file))
            return [new($"checkpoint.journal.file {file} is not there for this user, and other hosts run", "set the file that they share")];

        using var late = new CancellationTokenSource(JournalPatience, clock);
        HostHello own;
        IReadOnlyList<HostHello> answers;
        try
        {
            var question = HostHellos.Own(system, configuration);
            answers = [.. (await Task.WhenAll(seeds.Select(seed => SeedHellos.AskAsync(system, seed, question, late.Token)))).OfType<HostHello>()];

            // The journal is read after them, because one of them may have written the first view just now.
            var views = await JournalViews.ReadAsync(system, configuration.Node.Agent.JournalTimeout, clock, late.Token);
            var newest = views is [.., var last] ? last : null;
            if (await new JoinChecks(system, configuration, newest, clock).FindOlderClusterAsync(late.Token) is { } older)
                return [new(older, JoinChecks.OlderClusterAdvice)];
            own = HostHellos.Own(system, configuration, newest);
        }
        catch (NewerProtocolException e)
        {
            return [new(e.Message, "see docs/UPGRADING.md")];
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            return [new($"the journal has not answered within {JournalPatience.TotalSeconds} s", "check the database server and checkpoint.journal.connection-string")];
        }

        if (answers.Select(theirs => HelloRules.Refusal(own, theirs)).OfType<string>().FirstOrDefault() is { } refusal)
            return [new(refusal, "give all hosts of a cluster the same journal, the same memory-max, and releases that may be mixed")];
        return answers.Select(theirs => HelloRules.Warning(own, theirs)).OfType<string>().FirstOrDefault() is { } warning
            ? [new(warning, "upgrade the others as well; if they are, the program that was asked here is not theirs (--host-program)")]
            : [];
    }
}
