using System.Globalization;
using System.Reflection;
using Akka.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// A host reports its release as one more role of its Akka member. Gossip then delivers it together with the membership, and ties it to
/// one run of the host.
/// </summary>
public static class ReleaseRole
{
    private const string Key = "akka.cluster.roles";
    private const string Prefix = "release";

    /// <summary>The release of this build.</summary>
    public static HostRelease Own { get; } = new(
        typeof(ReleaseRole).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion,
        HostProtocol.Oldest,
        HostProtocol.Version);

    /// <summary>A host file cannot state this role, because its roles may not contain a colon.</summary>
    public static Config AddTo(Config config)
    {
        var role = string.Create(CultureInfo.InvariantCulture, $"{Prefix}:{Own.OldestProtocol}:{Own.NewestProtocol}:{Own.Version}");
        var roles = config.GetStringList(Key).Append(role).Select(HoconText.Quoted);
        return ConfigurationFactory.ParseString($"{Key} = [{string.Join(", ", roles)}]").WithFallback(config);
    }

    public static HostRelease Of(IEnumerable<string> roles)
    {
        foreach (var role in roles)
            if (role.Split(':') is [Prefix, var from, var to, var version, ..]
                && int.TryParse(from, CultureInfo.InvariantCulture, out var oldest)
                && int.TryParse(to, CultureInfo.InvariantCulture, out var newest))
                return new(version, oldest, newest);
        return new("unknown", OldestProtocol: 0, NewestProtocol: 0);
    }
}
