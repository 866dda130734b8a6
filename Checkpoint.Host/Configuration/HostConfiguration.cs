using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.DistributedData;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Store;
using Checkpoint.Host.Journal;
using Checkpoint.Host.Limits;
using Checkpoint.Protocol;
using Checkpoint.Transport;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Configuration;

/// <summary>All that a host is told: typed options for us, a whole configuration for Akka.</summary>
/// <param name="Options">What the host itself reads of the <c>checkpoint</c> block.</param>
/// <param name="Node">What the service's actors are started with.</param>
/// <param name="Seeds">Whom the host joins, once it is prepared: Akka itself would join at once.</param>
/// <param name="Akka">What the ActorSystem starts with.</param>
public sealed record HostConfiguration(HostOptions Options, NodeOptions Node, ImmutableList<Address> Seeds, Config Akka)
{
    /// <summary>The ActorSystem of every host has this name; it is in every address.</summary>
    public const string SystemName = "checkpoint";

    /// <summary>The journal plugin's instances that use the journal: for checkpoints, and for views.</summary>
    public static readonly string[] JournalPlugins = ["akka.persistence.journal.sql", "akka.persistence.journal.views"];

    /// <summary>What the operator should know about settings that are accepted.</summary>
    public IReadOnlyList<string> Warnings { get; private init; } = [];

    /// <param name="file">The node's file.</param>
    /// <param name="settings">Each <c>key=value</c>, overriding the file.</param>
    /// <exception cref="ConfigurationFaultsException">Names every fault.</exception>
    public static HostConfiguration Load(string file, IEnumerable<string> settings) => Load(file, settings, ProcessLimits.Measure());

    /// <inheritdoc cref="Load(string, IEnumerable{string})"/>
    /// <param name="process">As in <see cref="From"/>.</param>
    public static HostConfiguration Load(string file, IEnumerable<string> settings, ProcessLimits? process) => Load(HostFile.Read(file, settings), process);

    /// <inheritdoc cref="From"/>
    public static HostConfiguration Load(HostFile file, ProcessLimits? process) => file.Faults.Count == 0
        ? From(file.Merged, process)
        : throw new ConfigurationFaultsException(file.Faults); // What was not understood would show up as missing.

    /// <param name="process">What the process may have; null: it is not asked.</param>
    /// <exception cref="ConfigurationFaultsException">Names every fault.</exception>
    public static HostConfiguration From(Config given, ProcessLimits? process = null)
    {
        List<string> faults = [], warnings = [];
        var defaults = HoconFiles.HostDefaults();
        var own = given.WithFallback(defaults);
        var whole = own.WithFallback(CheckpointReference.Defaults());
        OwnKeys.Check(own, faults);
        var reader = new OptionsReader(whole, faults);
        var options = WithSecret(HostOptions.Read(reader), own, warnings);
        var node = NodeOf(options, reader);
        RefusedKeys.CheckDotNetty(own, faults);
        AkkaKeys.Check(own, defaults, faults);
        whole = AkkaRules.Read(own, faults).WithFallback(whole);
        AkkaRules.CheckConfigLog(own, options.Journal.ConnectionString, faults);
        TlsRules.WarnIfUnused(own, warnings);
        RedisRules.WarnIfUnused(own, warnings);
        foreach (var key in ((string[])["checkpoint.mirror.lag-max", "checkpoint.mirror.kept-max"]).Where(own.HasPath))
            warnings.Add($"{key} has no effect on a host: set it on the mirror");
        RedisRules.WarnIfUnencrypted(options.Redis, warnings);
        NetworkRules.Check(own, options, faults);
        if (faults.Count == 0 && NetworkRules.Listening(own, options, faults, warnings) is { } listening)
            whole = listening.WithFallback(whole);
        if (faults.Count > 0)
            throw new ConfigurationFaultsException(faults);

        var seeds = own.GetStringList(NetworkRules.Seeds).Select(Address.Parse).ToImmutableList();
        var configuration = new HostConfiguration(options, node, seeds, ForAkka(whole, options, node.Machine.Levels)) { Warnings = [.. warnings.Distinct()] };
        if (process is not null)
            configuration = new LimitRules(process, own.HasPath, faults).Apply(configuration);
        return faults.Count == 0 ? configuration : throw new ConfigurationFaultsException(faults);
    }

    /// <summary>A host that has no other protection gets a secret, unless its file says that it has none.</summary>
    private static HostOptions WithSecret(HostOptions options, Config own, List<string> warnings)
    {
        if (options.InsecureNetwork || options.Tls is not null || own.HasPath("checkpoint.secret-file"))
            return options;

        var path = DefaultSecret.PathOf(options.Journal.File, options.DataDirectory);
        warnings.Add($"checkpoint.secret-file is not set, so the secret is in {path}. Give that path to .NET clients as SecretFile or CHECKPOINT_SECRET_FILE");
        return options with { SecretFile = path };
    }

    private static NodeOptions NodeOf(HostOptions options, OptionsReader reader) => NodeOptions.Read(
        options.NodeName, options.Journal.Adapt(options.Replication.ForMachine(AgentOptions.Read(reader))), reader) with
    {
        ConfirmView = !options.Journal.IsPostgreSql ? null : (row, cancel) => PostgreSqlConfirmation.ConfirmAsync(options.Journal.ConnectionString, row, cancel),
        ProvesUnwritten = JournalErrors.ProveUnwritten,
        SocketPath = options.SocketPath,
        Faults = options.Faults is { } faults ? new FaultSwitch(faults) : FaultSwitch.Off,
    };

    private static Config ForAkka(Config configuration, HostOptions options, SaveLevels levels)
    {
        var journal = options.Journal;
        var kind = journal.IsSqlite
            ? $"class = \"{typeof(SqliteJournal).FullName}, {typeof(SqliteJournal).Assembly.GetName().Name}\""
            : $"provider-name = \"{JournalOptions.PostgreSqlProvider}\"\n  auto-initialize = off";
        var text = string.Join('\n', JournalPlugins.Select(plugin => $"{plugin} {{\n  {kind}\n  connection-string = {HoconText.Quoted(journal.ConnectionString)}\n}}"));
        if (journal.IsPostgreSql)
            text += $"\n{SchemaPlugin(journal)}";
        if (journal.IsInCluster)
            text = $"{Registers(JournalPlugins[0], "entities")}\n{Registers(JournalPlugins[1], "views")}";
        if (journal.IsSqlite)
            text += "\nakka.persistence.journal.sql.plugin-dispatcher = checkpoint-journal-dispatcher";
        if (levels.AnySaved)
            text += $"\n{DurableStore.Settings}";

        // D5. Without the level fsync, it is enough to sync the entities' rows before each commit of the store.
        if (levels.AnySaved && journal.IsSqlite)
            text += $"\n{JournalPlugins[0]}.{SqliteJournal.SyncKey} = {(levels.AnyFsync ? "on" : "off")}\n{JournalPlugins[1]}.{SqliteJournal.SyncKey} = on";

        return ConfigurationFactory.ParseString($"{NetworkRules.Seeds} = []\n{text}\n{Transport("host", options.SecretFile, options.Tls)}")
            .WithFallback(configuration)
            .WithFallback(CheckpointReference.Actors())
            .WithFallback(SqlPersistence.DefaultConfiguration)
            .WithFallback(ExtensionDefaults());
    }

    private static string SchemaPlugin(JournalOptions journal) => $$"""
        {{JournalOptions.SchemaPlugin}} {
          class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
          plugin-id = "{{JournalOptions.SchemaPlugin}}"
          provider-name = "{{JournalOptions.PostgreSqlProvider}}"
          connection-string = {{HoconText.Quoted(journal.ConnectionString)}}
        }
        """;

    /// <summary>
    /// Akka's extensions bring their serializers when they are first used. Members of the cluster do not wait for that: a host that returns to its
    /// address is sent their messages at once, and must know how to read them. An extension whose defaults are missing also makes Akka
    /// create all serializers again.
    /// </summary>
    public static Config ExtensionDefaults() => DistributedData.DefaultConfig()
        .WithFallback(ClusterClientReceptionist.DefaultConfig())
        .WithFallback(DistributedPubSub.DefaultConfig())
        .WithFallback(ClusterSharding.DefaultConfig())
        .WithFallback(ClusterSingleton.DefaultConfig())
        .WithFallback(Persistence.DefaultConfig());

    private static string Registers(string plugin, string registers) =>
        $"{plugin} {{\n  class = \"Checkpoint.Host.Journal.RegisterJournal, {typeof(HostConfiguration).Assembly.GetName().Name}\"\n  registers = {registers}\n}}";

    internal static string Transport(string role, string secretFile, TlsOptions? certificates)
    {
        var tls = certificates is not { } own
            ? ""
            : $"tls {{\n  enabled = on\n  certificate = {HoconText.Quoted(own.Certificate)}\n  key = {HoconText.Quoted(own.Key)}\n  password = {HoconText.Quoted(own.Password)}\n"
                + $"  authority = {HoconText.Quoted(own.Authority)}\n  check-host-name = {(own.ChecksHostName ? "on" : "off")}\n}}\n";
        return $"{SocketTransport.Section} {{\nrole = {role}\nsecret-file = {HoconText.Quoted(secretFile)}\n{tls}}}";
    }
}
