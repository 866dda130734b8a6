using System.Globalization;
using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Limits;
using Checkpoint.Protocol;

namespace Checkpoint.Hosting;

/// <summary>Makes a host's configuration of an application's options: the text that every host's file includes, what the options say, and their own text.</summary>
internal static class HostText
{
    /// <summary>Akka makes its logger by this name; nothing goes to the application's console. The application's sinks may block: no entity's thread runs them.</summary>
    public static readonly Config Loggers = ConfigurationFactory.ParseString($$"""
        akka {
          loggers = ["{{typeof(ApplicationLogger).FullName}}, {{typeof(ApplicationLogger).Assembly.GetName().Name}}"]
          loggers-dispatcher = akka.actor.default-blocking-io-dispatcher
          stdout-loglevel = OFF
          stdout-logger-class = "{{typeof(SilentLogger).FullName}}, {{typeof(SilentLogger).Assembly.GetName().Name}}"
        }
        """);

    /// <exception cref="ConfigurationFaultsException">Names every fault.</exception>
    public static HostConfiguration Read(CheckpointHostOptions options, HostDirectory directory)
    {
        List<string> faults = [];
        var told = new HoconFiles(faults).Parse(options.Hocon, nameof(options.Hocon));
        var reader = new OptionsReader(told.WithFallback(CheckpointReference.Defaults()), faults);
        var hasTls = reader.Switch("tls.enabled");
        var toldDirectory = reader.Text("data-directory");
        if (faults.Count > 0)
            throw new ConfigurationFaultsException(faults);
        var isSqlite = told.GetString("checkpoint.journal.kind", "sqlite") is not ("postgresql" or "etcd" or "kubernetes");
        if (isSqlite && !told.HasPath("checkpoint.journal.file") && SeedsFault(options, told) is { } alone)
            throw new ConfigurationFaultsException([$"{alone}: give all hosts the same checkpoint.journal.file and checkpoint.secret-file in Hocon, or a PostgreSQL journal and TLS"]);
        var (path, socket) = directory.Choose(toldDirectory);
        var own = told.WithFallback(ConfigurationFactory.ParseString(TextOf(options, path, socket, hasTls, isSqlite)));
        var configuration = HostConfiguration.From(own, ProcessLimits.Measure());
        return configuration with
        {
            Akka = Loggers.WithFallback(configuration.Akka),
            Node = configuration.Node with { Agent = configuration.Node.Agent with { OwnsProcess = false } },
        };
    }

    /// <summary>Why a host with its own journal can never be in one cluster with its seeds; null when it can.</summary>
    private static string? SeedsFault(CheckpointHostOptions options, Config told)
    {
        var port = told.GetString("akka.remote.checkpoint-tcp.port", null) ?? options.Port.ToString(CultureInfo.InvariantCulture);
        if (options.Seeds.Count > 0 && !options.Seeds.Any(seed => seed.EndsWith($":{port}", StringComparison.Ordinal)))
            return $"Seeds does not name this host's port {port} (is Port set?), and it has a journal of its own";
        return (options.IsTemporary || options.DataDirectory.Length == 0) && options.Seeds.Distinct().Count() > 1
            ? "Seeds names other hosts, which cannot share a journal in this host's private directory"
            : null;
    }

    private static string TextOf(CheckpointHostOptions options, string directory, string socket, bool hasTls, bool isSqlite)
    {
        // With TLS the certificates prove membership. A secret that is there already stays in use: other hosts and clients may have a copy.
        var secret = Path.Combine(directory, "secret");
        var scheme = hasTls ? "akka.ssl.tcp" : "akka.tcp";
        var own = string.Create(CultureInfo.InvariantCulture, $"{options.Hostname}:{options.Port}");
        var seeds = (options.Seeds.Count > 0 ? options.Seeds : [own]).Select(seed => HoconText.Quoted($"{scheme}://{HostConfiguration.SystemName}@{seed}"));
        return $$"""
            checkpoint {
              node-name = {{HoconText.Quoted(options.NodeName)}}
              data-directory = {{HoconText.Quoted(directory)}}
              gateway.socket = {{HoconText.Quoted(socket)}}
              store.level = {{HoconText.Quoted(options.IsTemporary ? "memory" : "")}}
              secret-file = {{HoconText.Quoted(hasTls && !File.Exists(secret) ? "" : secret)}}
              journal.file = {{HoconText.Quoted(isSqlite ? Path.Combine(directory, "journal.db") : "")}}
            }
            akka {
              remote.checkpoint-tcp {
                hostname = {{HoconText.Quoted(options.Hostname)}}
                port = {{options.Port}}
              }
              cluster.seed-nodes = [{{string.Join(", ", seeds)}}]
            }
            """;
    }
}
