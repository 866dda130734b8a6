using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.Event;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;
using Checkpoint.Transport;
using Checkpoint.Transport.Threads;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Client;

/// <summary>The actor system of a client: remoting only, no cluster member, and no serializer but those that are bound.</summary>
internal static class ClientSystem
{
    /// <summary>Frames of the hosts are smaller; equal to theirs, since a larger one would be refused on the way.</summary>
    private const int FrameMaxBytes = 256 * 1024;

    private const string OwnName = "checkpoint-client";

    private static readonly Config ClusterClientDefaults = ConfigurationFactory.ParseString("""
        akka.cluster.client {
          # An attempt to join lasts about two seconds, so a contact that did not answer is asked again within it.
          establishing-get-contacts-interval = 500ms
          heartbeat-interval = 2s
          acceptable-heartbeat-pause = 8s
        }
        """).WithFallback(ClusterClientReceptionist.DefaultConfig());

    /// <param name="inherited">See <see cref="ApplicationSystem.SettingsOf"/>.</param>
    /// <exception cref="ArgumentException">The Hocon is none, or no system starts with it: the innermost cause.</exception>
    public static ActorSystem Create(CheckpointClientOptions options, Config? inherited = null)
    {
        var config = Parsed(options.Hocon)
            .WithFallback(inherited ?? Config.Empty)
            .WithFallback(Own(options))
            .WithFallback(Serializers())
            .WithFallback(ConfigurationFactory.ParseString(WorkerExecutor.Hocon))
            .WithFallback(ClusterClientDefaults)
            .WithFallback(DistributedPubSub.DefaultConfig()); // Without it ClusterClient.Send has no serializer.
        if (config.GetString("akka.log-config-on-start") is "on" or "true" or "yes" && config.GetString($"{SocketTransport.Section}.tls.password", "") is { Length: > 0 })
            throw new ArgumentException("checkpoint client options: Hocon sets akka.log-config-on-start, which would write Tls.Password to the log");
        try
        {
            return ActorSystem.Create(OwnName, config);
        }
        catch (Exception e) // Akka throws what the part that failed threw, in several wrappings.
        {
            throw new ArgumentException($"checkpoint client options: no actor system starts with this ClientAddress and Hocon: {Causes.Of(e)}", e);
        }
    }

    private static Config Parsed(string hocon)
    {
        try
        {
            return ConfigurationFactory.ParseString(new HoconText().Read(hocon, "Hocon"));
        }
        catch (Exception e) // The parser throws whatever it stumbles over, also an index out of range.
        {
            throw new ArgumentException($"checkpoint client options: Hocon cannot be read: {e.Message.ReplaceLineEndings(" ")}", e);
        }
    }

    /// <summary>
    /// A system that is not ours has not read our configuration. The serializer is added to its configuration, because Akka forgets one
    /// that is bound by hand whenever an extension such as Sharding starts.
    /// </summary>
    /// <exception cref="ArgumentException">It cannot do what the client needs.</exception>
    public static void Adopt(ActorSystem system, CheckpointClientOptions options)
    {
        if (system.Settings.SerializeAllCreators)
            throw new ArgumentException(
                $"actor system '{system.Name}' has akka.actor.serialize-creators = on, with which its remoting cannot connect to a host: "
                + "turn that off, or leave the option ActorSystem unset");
        if (system.Name == options.ClusterName && ProvesToBeClient(system))
            throw new ArgumentException($"actor system '{system.Name}' has the name of the hosts' system, so they refuse it: give it another name");
        system.Settings.InjectTopLevelFallback(ClusterClientReceptionist.DefaultConfig());
        system.Settings.InjectTopLevelFallback(DistributedPubSub.DefaultConfig());
        system.Settings.InjectTopLevelFallback(Serializers());
    }

    /// <summary>An application's <c>akka.cluster.client</c> is meant for its own cluster clients, so only our own system's is read.</summary>
    public static ClusterClientSettings ClusterClientSettingsOf(ActorSystem system)
    {
        var config = system.Name == OwnName ? system.Settings.Config : ClusterClientDefaults;

        // A ClusterClient applies this setting to its whole system. It changes nothing that we send to hosts.
        var isLegacy = system.Settings.Config.GetBoolean("akka.cluster.client.use-legacy-serialization");
        return ClusterClientSettings.Create(config.GetConfig("akka.cluster.client")).WithUseLegacySerialization(isLegacy);
    }

    /// <summary>Small sections still work with small frames, so this is no reason to refuse the system.</summary>
    public static void WarnOfSmallFrames(ActorSystem system)
    {
        var config = system.Settings.Config;
        var keys = config.GetStringList("akka.remote.enabled-transports").Select(transport => $"{transport}.maximum-frame-size");
        foreach (var key in keys.Where(key => config.GetByteSize(key, FrameMaxBytes) < FrameMaxBytes))
            system.Log.Warning("The Checkpoint session uses Akka.Remote, and calls with large sections can fail. Raise {0} to {1}b.", key, FrameMaxBytes);
    }

    private static bool ProvesToBeClient(ActorSystem system) =>
        SocketTransport.Of(system)?.Config is { } config && config.GetString("secret-file", "") != "" && config.GetString("role", "client") == "client";

    private static Config Serializers() => ConfigurationFactory.ParseString($$"""
        akka.actor {
          serializers.checkpoint-session = "{{NameOf<SessionSerializer>()}}"
          serialization-bindings {
            "{{NameOf<SessionProtocol.IMessage>()}}" = checkpoint-session
            "{{NameOf<Parcel>()}}" = checkpoint-session
            "{{NameOf<Admitted>()}}" = checkpoint-session
            "{{NameOf<EncodedMessage>()}}" = checkpoint-session
          }
          serialization-identifiers."{{NameOf<SessionSerializer>()}}" = {{SessionSerializer.Id}}
        }
        """);

    private static Config Own(CheckpointClientOptions options) => ConfigurationFactory.ParseString($$"""
        akka {
          # A library has no business in its program's console, and to remoting each host that dies is an error with a stack trace. What
          # matters to the application is told by ConnectionChanged; options.Hocon may turn this on.
          loglevel = OFF
          stdout-loglevel = OFF
          log-config-on-start = off
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          # A program that ends without disposing of its client is not held up: the host notices.
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          # Akka's own scheduler runs on the thread pool.
          scheduler.implementation = "{{NameOf<CoalescingScheduler>()}}"
          actor {
            provider = remote
            default-dispatcher.executor = "{{NameOf<WorkerExecutor>()}}"
            serialization-settings.allow-unregistered-types = false
          }
          remote {
            # A host that was restarted at its old address is asked again soon.
            retry-gate-closed-for = 500ms
            log-remote-lifecycle-events = off
            enabled-transports = ["{{SocketTransport.Section}}"]
            checkpoint-tcp {
              transport-class = "{{NameOf<SocketTransport>()}}"
              hostname = "{{options.ClientAddress}}"
              maximum-frame-size = {{FrameMaxBytes}}b
              role = client
              secret-file = {{HoconText.Quoted(options.SecretFile)}}
              {{Tls(options.Tls)}}
            }
          }
        }
        """);

    private static string Tls(TlsOptions? tls) => tls is null ? "" : $$"""
        tls {
          enabled = on
          certificate = {{HoconText.Quoted(tls.Certificate)}}
          key = {{HoconText.Quoted(tls.Key)}}
          password = {{HoconText.Quoted(tls.Password)}}
          authority = {{HoconText.Quoted(tls.Authority)}}
          server-name = {{HoconText.Quoted(tls.ServerName)}}
          check-host-name = {{(tls.ChecksHostName ? "on" : "off")}}
        }
        """;

    private static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";
}
