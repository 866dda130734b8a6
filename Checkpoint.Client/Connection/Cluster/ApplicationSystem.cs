using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Client.Connection;

/// <summary>Decides what a client takes from <see cref="CheckpointClientOptions.ActorSystem"/>.</summary>
internal static class ApplicationSystem
{
    /// <summary>Whether the client can run in it. Akka's default transport cannot prove the credentials of the options.</summary>
    public static bool IsUsable(CheckpointClientOptions options)
    {
        if (AddressOf(options) is null)
            return false;
        var sockets = SocketTransport.Of(options.ActorSystem!);
        if (sockets is { HasCredentials: true })
            return true;
        return options is { SecretFile: "", Tls: null } && (sockets is not null || options.Transport != ClientTransport.Tcp);
    }

    /// <summary>For the client's own system, which runs beside the application's or after its end, on another port.</summary>
    public static Config SettingsOf(CheckpointClientOptions options)
    {
        if (options.ActorSystem is not { } system || AddressOf(options) is not { Host: { } publicName })
            return Config.Empty;

        if (IsUsable(options) && SocketTransport.Of(system) is { } sockets)
        {
            var copy = sockets.Config.Root.AtKey("checkpoint-tcp").Root.AtKey("remote").Root.AtKey("akka");
            return ConfigurationFactory.ParseString($"{SocketTransport.Section} {{ port = 0, public-port = 0 }}").WithFallback(copy);
        }

        if (options.ClientAddress != new CheckpointClientOptions().ClientAddress)
            return Config.Empty;

        var transport = system.Settings.Config.GetStringList("akka.remote.enabled-transports")[0];
        var boundName = system.Settings.Config.GetString($"{transport}.hostname", "") is { Length: > 0 } name ? name : publicName;
        return ConfigurationFactory.ParseString($$"""
            {{SocketTransport.Section}}.hostname = {{HoconText.Quoted(boundName)}}
            {{SocketTransport.Section}}.public-hostname = {{HoconText.Quoted(publicName)}}
            """);
    }

    /// <returns>Null without remoting.</returns>
    private static Address? AddressOf(CheckpointClientOptions options) =>
        options.ActorSystem is ExtendedActorSystem { Provider: IRemoteActorRefProvider provider } ? provider.DefaultAddress : null;
}
