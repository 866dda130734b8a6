using System.Text.RegularExpressions;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>Which container of compose.yaml gets which credentials.</summary>
public sealed class ComposeTests : IDisposable
{
    private readonly ScriptFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(DisplayName = "PostgreSQL has a password, and only the container that issues certificates has the authority's volume")]
    public void Volumes()
    {
        var compose = Repository.Read("packaging/container/compose.yaml");

        var services = Regex.Split(compose, @"\n(?=  [a-z-]+:\n)").Where(service => service.Contains("- tls:", StringComparison.Ordinal));

        Assert.StartsWith("  certificates:", Assert.Single(services), StringComparison.Ordinal);
        Assert.DoesNotContain("POSTGRES_HOST_AUTH_METHOD", compose, StringComparison.Ordinal);
        Assert.Contains("POSTGRES_PASSWORD_FILE", compose, StringComparison.Ordinal);
        Assert.Contains("PGPASSFILE: /etc/checkpoint/tls/journal.pgpass", compose, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A host gets only its own key and the password, and a second start keeps them")]
    public async Task Credentials()
    {
        const string Script = "packaging/container/compose-credentials.sh";
        _folder.AddProgram("checkpoint", "#!/bin/sh\ntouch tls/authority.pem tls/authority.key\necho $$ | tee tls/$5.pem >tls/$5.key");
        foreach (var volume in (string[])["tls", "journal", "ckpt-a", "ckpt-b", "ckpt-c"])
            Directory.CreateDirectory(_folder.PathOf(volume));
        Assert.Equal((0, ""), await _folder.RunAsync(Script));
        var (key, password) = (_folder.Read("tls/ckpt-b.key"), _folder.Read("journal/password"));

        Assert.Equal((0, ""), await _folder.RunAsync(Script, "localhost"));

        Assert.Equal(
            ["authority.pem", "ckpt-b.key", "ckpt-b.pem", "journal.pgpass", "localhost.key", "localhost.pem"],
            Directory.GetFiles(_folder.PathOf("ckpt-b")).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.Matches("^[0-9a-f]{48}$", password);
        Assert.Equal(key, _folder.Read("ckpt-b/ckpt-b.key"));
        Assert.Equal($"*:*:checkpoint:checkpoint:{password}\n", _folder.Read("ckpt-b/journal.pgpass"));
    }

    [Fact(DisplayName = "A database that 0.9 has created gets the password, and no longer trusts clients of the network")]
    public async Task Old_database()
    {
        _folder.AddProgram("gosu", "#!/bin/sh\nshift\nexec \"$@\"");
        _folder.AddProgram("postgres", "#!/bin/sh\ncat >statements");
        _folder.AddProgram("docker-entrypoint.sh", "#!/bin/sh\ncp pg_hba.conf rules-at-start");
        _folder.Write("PG_VERSION", "17");
        _folder.Write("password", "0a1b");
        _folder.Write("pg_hba.conf", "local all all trust\nhost all all all trust\n");
        _folder.Variables["PGDATA"] = ".";
        _folder.Variables["POSTGRES_PASSWORD_FILE"] = "password";

        Assert.Equal((0, ""), await _folder.RunAsync("packaging/container/compose-journal.sh"));

        Assert.Equal("ALTER ROLE checkpoint PASSWORD '0a1b'\n", _folder.Read("statements"));
        Assert.Equal("local all all trust\nhost all all all scram-sha-256\n", _folder.Read("rules-at-start"));
    }
}
