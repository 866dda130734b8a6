using Checkpoint.Actors.Configuration;
using Checkpoint.Cli;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Npgsql;

namespace Checkpoint.Tests.Inputs;

/// <summary>A host's file as users type it. It includes nothing.</summary>
public sealed class HostFileTests : IDisposable
{
    private const string Password = "hunter";

    private readonly Scratch _files = new();

    private string Right => $$"""
        # A host
        checkpoint {
          node-name = one
          data-directory = "{{_files.Folder}}/data"
          secret-file = "{{_files.Folder}}/secret"
          journal.file = "{{_files.Folder}}/journal.db"
        }
        akka.remote.checkpoint-tcp {
          hostname = "127.0.0.1"
          port = 4711
        }
        akka.cluster.seed-nodes = ["akka.tcp://checkpoint@127.0.0.1:4711"]

        """;

    public void Dispose() => _files.Dispose();

    [Theory(DisplayName = "Line ends, encodings and spacing change nothing, in a file and in what it includes")]
    [MemberData(nameof(Editors.Unambiguous), MemberType = typeof(Editors))]
    public void Editor(string way)
    {
        _files.Write("more.conf", Editors.Save(way, "checkpoint.log.file = \"größe.log\"\n"));

        var read = HostConfiguration.Load(_files.Write("a.conf", Editors.Save(way, $"include \"host.conf\"\n{Right}include \"more.conf\"\n")), [], null);

        Assert.Equal(("one", _files.PathOf("data/größe.log"), 4711), (read.Options.NodeName, read.Options.Log.File, Assert.Single(read.Seeds).Port));
    }

    [Theory(DisplayName = "Nor do they in the files of a Kubernetes service account")]
    [MemberData(nameof(Editors.All), MemberType = typeof(Editors))]
    public void Service_account(string way)
    {
        foreach (var (name, text) in new[] { ("token", "abc\n"), ("namespace", "shop\n"), ("ca.crt", Issued.Root().Pem) })
            _files.Write(name, Editors.Save(way, text));

        var read = Load($$"""checkpoint.journal { kind = kubernetes, file = "", kubernetes { server = "https://localhost", account-directory = "{{_files.Folder}}" } }""");

        Assert.Equal("shop", read.Options.Journal.Kubernetes!.Namespace);
    }

    [Fact(DisplayName = "Sizes, durations and switches are the specification's, and host.conf is the default")]
    public void Values()
    {
        var read = Load("""
            checkpoint.replication.memory-max = 512MB
            checkpoint.startup-timeout = 2 minutes
            checkpoint.insecure-network = yes
            akka.cluster.roles += edge
            """);

        Assert.Equal((TimeSpan.FromMinutes(2), true), (read.Options.StartupTimeout, read.Options.InsecureNetwork));
        Assert.Equal(512_000_000, read.Options.Replication.MemoryMaxBytes);
        Assert.Equal(["checkpoint", "edge"], read.Akka.GetStringList("akka.cluster.roles"));
        Assert.Equal("cluster", read.Akka.GetString("akka.actor.provider"));
    }

    [Fact(DisplayName = "A path that begins with ~ is in the home directory")]
    public void Tilde() => Assert.Equal(
        Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), "ckpt"), Load("checkpoint.data-directory = \"~/ckpt\"").Options.DataDirectory);

    [Theory(DisplayName = "A path that only a shell would understand is refused")]
    [InlineData("~other/data", "begins with ~")]
    [InlineData("$HOME/data", "begins with $")]
    [InlineData("'data'", "begins with a quote")]
    [InlineData("data;", "ends with ';'")]
    public void Paths(string path, string cause) => Assert.Contains(cause, Faults("", $"checkpoint.data-directory={path}"), StringComparison.Ordinal);

    [Theory(DisplayName = "A connection string is read as libpq reads it")]
    [InlineData("postgres://u:p%40w@127.0.0.1:22532/c", "127.0.0.1 22532 c u p@w Prefer")]
    [InlineData("postgresql://u:pw@127.0.0.1:22532/c?sslmode=require", "127.0.0.1 22532 c u pw Require")]
    [InlineData("postgresql://u@a:1,[::1]/c?password=pw", "a:1,[::1]:5432 5432 c u pw Prefer")]
    [InlineData("postgresql:///c?host=/run/postgresql&user=u", "/run/postgresql 5432 c u  Prefer")]
    [InlineData("postgresql://u@db", "db 5432 u u  Prefer")]
    [InlineData("host=127.0.0.1 port=22532 dbname=c user=u password=pw", "127.0.0.1 22532 c u pw Prefer")]
    [InlineData(@"user = u  password='a b;\'c' dbname=c host=a,b port=7 sslmode=verify-full", "a:7,b:7 5432 c u a b;'c VerifyFull")]
    [InlineData("host=db; database=c; username=u; password=a b", "db 5432 c u a b Prefer")]
    public void Libpq(string text, string meaning)
    {
        var read = new NpgsqlConnectionStringBuilder(Load("", PostgreSql(text)).Options.Journal.ConnectionString);

        Assert.Equal(meaning, $"{read.Host} {read.Port} {read.Database} {read.Username} {read.Password} {read.SslMode}");
    }

    [Theory(DisplayName = "A file of passwords that Npgsql would misread is refused with its line")]
    [InlineData("CRLF", 0)]
    [InlineData("UTF-16", 0)]
    [InlineData("UTF-8 with a mark", 0)]
    [InlineData("UTF-16 without a mark", 2)]
    [InlineData("indented", 3)]
    public void Passfile(string way, int line)
    {
        var settings = PostgreSql($"Host=db;Database=c;Passfile={_files.Write("pass", Editors.Save(way, $"# One server\ndb:*:c:u:{Password}\n"))}");

        if (line == 0)
            Assert.True(Load("", settings).Options.Journal.IsPostgreSql);
        else
            Assert.Contains($"line {line} must be host:port", Faults("", settings), StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A space after a password in such a file is refused, because Npgsql would send it")]
    [InlineData(" ")]
    [InlineData("\t")]
    [InlineData("\u00A0")]
    public void Passfile_space(string space)
    {
        var settings = PostgreSql($"Host=db;Database=c;Passfile={_files.Write("pass", $"# One server \ndb:*:c:u:{Password}{space}\n")}");

        Assert.Contains("line 2 ends with white space", Faults("", settings), StringComparison.Ordinal);
    }

    [Theory(DisplayName = "No fault shows the password of a connection string")]
    [InlineData($"postgres://u:{Password}@db:99999/c")]
    [InlineData($"postgres://u:a/{Password}@db/c")]
    [InlineData($"postgres://u:a@{Password}@db/c")]
    [InlineData($"jdbc:postgresql://db/c?password={Password}")]
    [InlineData($"host=db dbname=c password=a {Password}")]
    [InlineData($"host=db dbname=c password=a {Password}=b")]
    [InlineData($"Host=db Password={Password};Database=c")]
    [InlineData($"Host=u:{Password}@db;Database=c")]
    [InlineData($"Host=db;Password=a;{Password};Database=c")]
    [InlineData($"Host=db;Database=c;Port=1 Password={Password}")]
    public void Connection_string_password(string text) => Assert.DoesNotContain(Password, Faults("", PostgreSql(text)), StringComparison.OrdinalIgnoreCase);

    [Theory(DisplayName = "Nor does one of a setting that is mistyped, or given to the wrong key")]
    [InlineData($"checkpoint.tls.password {Password}")]
    [InlineData($"checkpoint.tls.password=\"{Password}")]
    [InlineData($"checkpoint.journal.kind=postgres://u:{Password}@db/c")]
    [InlineData($"checkpoint.journal.kind=Host=db;Password={Password}")]
    [InlineData($"checkpoint.tls.key=-----BEGIN PRIVATE KEY-----{Password}", "checkpoint.tls.enabled=on", "checkpoint.tls.certificate=none")]
    [InlineData($"checkpoint.tls.password={Password}", "akka.log-config-on-start=on")]
    public void Setting_password(params string[] settings) => Assert.DoesNotContain(Password, Faults("", settings), StringComparison.Ordinal);

    [Fact(DisplayName = "A certificate without the switch for TLS gets a warning")]
    public void Forgotten_switch()
    {
        Assert.Contains("set checkpoint.tls.enabled", Assert.Single(Load("checkpoint.tls.certificate = a.pem").Warnings), StringComparison.Ordinal);
        Assert.Empty(Load("checkpoint.tls { certificate = a.pem, enabled = off }").Warnings);
    }

    [Theory(DisplayName = "config check refuses a secret that a start would refuse")]
    [InlineData(64, "644", "chmod 640")]
    [InlineData(10, "600", "holds no secret")]
    public async Task Secret(int digits, string mode, string cause)
    {
        File.SetUnixFileMode(_files.Write("secret", new string('a', digits)), (UnixFileMode)Convert.ToInt32(mode, 8));

        var run = await CheckAsync("");

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.Contains(cause, run.Out, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "config check refuses a place that the host cannot write")]
    [InlineData("data-directory")]
    [InlineData("journal.file")]
    [InlineData("log.file")]
    [InlineData("secret-file")]
    [Trait("Category", "Long")]
    public async Task Unwritable(string key) =>
        Assert.Contains($"checkpoint.{key} cannot be used: /proc/sys", (await CheckAsync($"checkpoint.{key} = \"/proc/sys/x\"")).Out, StringComparison.Ordinal);

    [Theory(DisplayName = "config check refuses such a place for a relay and a mirror too")]
    [InlineData("relay", "data-directory")]
    [InlineData("relay", "gateway.socket")]
    [InlineData("mirror", "log.file")]
    [Trait("Category", "Long")]
    public async Task Unwritable_for_role(string role, string key)
    {
        var run = await CheckAsync($"checkpoint {{ {role}.hosts = [localhost], secret-file = \"\", {key} = \"/proc/sys/x\" }}");

        Assert.Contains($"checkpoint.{key} cannot be used: /proc/sys", run.Out, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "config check refuses one path for two purposes for a relay and a mirror too")]
    [InlineData("relay", "log.file = lock")]
    [InlineData("relay", "log.file = checkpoint.sock")]
    [InlineData("mirror", "gateway.socket = mirror")]
    [Trait("Category", "Long")]
    public async Task Shared_path_for_role(string role, string setting)
    {
        var run = await CheckAsync($"checkpoint {{ {role}.hosts = [localhost], secret-file = \"\", {setting} }}");

        Assert.Contains($"checkpoint.{setting}, ", run.Out, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "config check refuses an address that this machine does not have")]
    [InlineData("akka.remote.checkpoint-tcp.hostname", "192.0.2.1", "host")]
    [InlineData("checkpoint.http.endpoint", "192.0.2.1:4713", "host")]
    [InlineData("checkpoint.http.endpoint", "192.0.2.1:4713", "relay")]
    [Trait("Category", "Long")]
    public async Task Foreign_address(string key, string value, string role)
    {
        var more = role == "relay" ? "checkpoint { relay.hosts = [localhost], secret-file = \"\" }" : "checkpoint.insecure-network = on";

        var run = await CheckAsync($"{more}\n{key} = \"{value}\"");

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.Contains($"{key}: 192.0.2.1 cannot be listened on", run.Out, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "config check refuses one port for two purposes, unless the addresses differ")]
    [InlineData("http.endpoint = 4711", ExitCode.LocalFile)]
    [InlineData("http.endpoint = \"0.0.0.0:4711\"", ExitCode.LocalFile)]
    [InlineData("link.port = 4712, gateway.endpoint = 4712", ExitCode.LocalFile)]
    [InlineData("http.endpoint = \"127.0.0.2:4711\"", ExitCode.Ok)]
    [Trait("Category", "Long")]
    public async Task Same_port(string ports, int exitCode)
    {
        var run = await CheckAsync($"checkpoint {{ {ports} }}");

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains(exitCode == ExitCode.Ok ? "nothing is wrong" : "needs another port than", run.Out, StringComparison.Ordinal);
    }

    private static string[] PostgreSql(string text) => ["checkpoint.journal.kind=postgresql", "checkpoint.journal.file=", $"checkpoint.journal.connection-string={text}"];

    private Task<CliRun> CheckAsync(string more) => CliRun.OfAsync(
        "config", "check", _files.Write("a.conf", $"include \"host.conf\"\n{Right}{more}"), "--host-program", HostUnderTest.Program(_files.PathOf("checkpointd")));

    private HostConfiguration Load(string more, params string[] settings) => HostConfiguration.Load(_files.Write("a.conf", Right + more), settings, null);

    private string Faults(string more, params string[] settings) => Assert.Throws<ConfigurationFaultsException>(() => Load(more, settings)).Message;
}
