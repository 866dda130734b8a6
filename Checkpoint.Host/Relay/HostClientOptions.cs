using Checkpoint.Actors.ClusterMembers;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Gateway;
using Checkpoint.Host.Http;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Limits;
using Checkpoint.Protocol;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Relay;

/// <summary>The keys of a host file by which a relay or a mirror finds the hosts, and logs in there.</summary>
internal sealed record HostClientOptions
{
    /// <summary>A host's store has another name, so neither can open the other's.</summary>
    public const string MirrorStoreName = "mirror";

    private const int HostsMax = 64;
    private const int StandardPort = 4711;

    public required string Name { get; init; }

    /// <summary>Each as <c>host:port</c>.</summary>
    public required IReadOnlyList<string> Hosts { get; init; }

    public bool IsMember { get; init; }

    public required string DataDirectory { get; init; }

    public required GatewayOptions Gateway { get; init; }

    public required SharedSecret? Secret { get; init; }

    public required TlsOptions? Tls { get; init; }

    public required HttpOptions Http { get; init; }

    public required LogOptions Log { get; init; }

    public required IReadOnlyList<string> Warnings { get; init; }

    /// <param name="process">Null: the limits of this process are not checked.</param>
    /// <exception cref="ConfigurationFaultsException">Names every fault.</exception>
    public static HostClientOptions Read(HostFile file, ProcessLimits? process) =>
        Read(file, process, "relay", (reader, options) => options with { IsMember = reader.Switch("relay.member") });

    /// <inheritdoc cref="Read(HostFile, ProcessLimits?)"/>
    /// <param name="role">The block that names the hosts.</param>
    /// <param name="complete">Reads the keys that only this role has.</param>
    /// <param name="needsValidCertificate">With false, a certificate that the hosts would refuse is only a warning.</param>
    public static T Read<T>(
        HostFile file,
        ProcessLimits? process,
        string role,
        Func<OptionsReader, HostClientOptions, T> complete,
        bool needsValidCertificate = true)
    {
        List<string> faults = [], warnings = [];
        var (own, here) = (file.Merged, Directory.GetCurrentDirectory());
        OwnKeys.Check(own, faults);
        RefusedKeys.CheckDotNetty(own, faults);
        var reader = new OptionsReader(own.WithFallback(CheckpointReference.Defaults()), faults);
        var directory = PathRules.Folder(reader, "data-directory", reader.Required("data-directory"), here);
        var beside = reader.IsFaulty("data-directory") ? here : directory;
        var gateway = GatewayOptions.Read(reader, PathRules.Socket(reader, "gateway.socket", reader.Required("gateway.socket"), beside));
        var clients = process is null ? gateway.ClientsMax : new LimitRules(process, own.HasPath, faults).ApplyToRelayClients(gateway.ClientsMax);
        var secretFile = PathRules.File(reader, "secret-file", reader.Text("secret-file"), here);
        var options = new HostClientOptions
        {
            Name = reader.Text("node-name") is { Length: > 0 } name ? name : Environment.MachineName,
            Hosts = [.. reader.Texts($"{role}.hosts", HostsMax).Select(host => EndpointOf(reader, role, host)).Distinct()],
            DataDirectory = directory,
            Gateway = gateway with { ClientsMax = clients },
            Secret = ReadSecret(reader, secretFile),
            Tls = TlsRules.Read(reader, here, needsValidCertificate ? null : warnings) is { } tls
                ? tls with { ServerName = reader.Text($"{role}.server-name") }
                : null,
            Http = HttpOptions.Read(reader),
            Log = LogOptions.Read(reader, beside),
            Warnings = warnings,
        };
        HostOptions.CheckNames(reader, options.Name, gateway.SocketPath);
        string[] roleFiles = role == "mirror" ? [$"{MirrorStoreName}/content.db"] : [LastRun.RunName, LastRun.OriginName];
        new TakenPaths(reader, directory, gateway.SocketPath, options.Log.File, roleFiles).Take("secret-file", secretFile, "");
        var whole = complete(reader, options);
        if (faults.Count > 0)
            throw new ConfigurationFaultsException(faults);

        TlsRules.WarnIfUnused(own, warnings);
        if (clients < gateway.ClientsMax)
            warnings.Add($"checkpoint.gateway.clients-max is lowered to {clients} by this process's limits on descriptors and threads");
        var used = reader.KeysRead.Except(["gateway.endpoint", "gateway.shown-max"]);
        var unused = ConfigKeys.Below(own, OptionsReader.Block).Except(used).Select(key => $"{OptionsReader.Block}.{key}");
        warnings.AddRange(unused.Concat(own.HasPath("akka") ? ["the block akka"] : []).Select(key => $"{key} has no effect on this {role}"));
        return whole;
    }

    /// <summary>What a new run of this relay says about itself.</summary>
    public SessionProtocol.RelayHello NewRun() =>
        new(Name, SessionId.New(isRelayed: false).FenceKey, IsControl: false) { Member = IsMember ? new(LocalNode.BootTime()) : null };

    /// <param name="warn">Told when renewed certificates cannot be used.</param>
    public HostConnector Connector(Action<string> warn) =>
        new(new Security(Tls is null ? null : new TlsSource(Tls, warn), Secret, Role.Client), Name, warn);

    private static string EndpointOf(OptionsReader reader, string role, string text)
    {
        var endpoint = HostNames.ParseEndpoint(text) is null ? $"{text}:{StandardPort}" : text;
        if (HostNames.ParseEndpoint(endpoint) is null)
            reader.Fault($"{role}.hosts", $"has {Passwords.Hidden(text)}, which is neither a host nor host:port");
        return endpoint;
    }

    private static SharedSecret? ReadSecret(OptionsReader reader, string path)
    {
        try
        {
            return path.Length == 0 ? null : SecretFile.Read(path);
        }
        catch (Exception e) when (e is IOException or FormatException or UnauthorizedAccessException)
        {
            reader.Fault("secret-file", $"= {path}, must be a copy of the hosts' secret: {e.Message}");
            return null;
        }
    }
}
