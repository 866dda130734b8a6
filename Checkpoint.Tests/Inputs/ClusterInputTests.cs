using System.Text;
using Checkpoint.Cli;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cli.Clusters;

namespace Checkpoint.Tests.Inputs;

/// <summary>The files that an operator edits in a cluster's directory.</summary>
public sealed class ClusterInputTests : IDisposable
{
    private const string User = "app pbkdf2-sha256:1:00000000000000000000000000000000:"
        + "0000000000000000000000000000000000000000000000000000000000000000";

    private readonly ClusterFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory(DisplayName = "No bundle is written from a file that a host could not read")]
    [InlineData("renew", "node.conf", "latin1", "checkpoint.log.file = \"größe.log\"", "node.conf, line 1: this is not UTF-8")]
    [InlineData("add d.example", "node.conf", "utf-16", "akka.loglevel = DEBUG", "node.conf: it is not UTF-8")]
    [InlineData("renew", "node.conf", "utf-8", "checkpoint {", "node.conf, line 1: '{' is not closed")]
    [InlineData("renew", "redis-users", "latin1", $"{User} write:größe", "redis-users: a right of app is not UTF-8")]
    [InlineData("renew", "redis-users", "utf-16", $"{User} write:app", "redis-users, line 1: this is not UTF-8")]
    [InlineData("renew", "redis-users", "utf-8", "app hunter write:app", "redis-users, line 1: the password is not hashed")]
    public async Task Refused(string command, string file, string encoding, string text, string cause)
    {
        await _folder.InitAsync();
        await File.WriteAllBytesAsync(_folder.PathOf(file), Encoding.GetEncoding(encoding).GetBytes(text));

        var run = await _folder.TryAsync(command);

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
        Assert.Equal(1, _folder.BundleOf("a").Cluster.Revision);
    }

    [Fact(DisplayName = "Settings may use files and variables that only the machines have, and reach them as UTF-8")]
    public async Task Kept()
    {
        const string Text = "include \"cluster.conf\"\ninclude \"/no/such.conf\"\ncheckpoint.log.file = ${ONLY_THERE}\"/größe.log\"\n";
        await _folder.InitAsync();
        await File.WriteAllBytesAsync(_folder.PathOf("node.conf"), Editors.Save("UTF-16 big-endian", Text));

        await _folder.RunAsync("renew");

        Assert.Equal(Text, _folder.BundleOf("a").Files["node.conf"]);
    }

    [Fact(DisplayName = "init refuses a setting that is not HOCON before it makes the directory")]
    public async Task Init()
    {
        var run = await CliRun.OfAsync("cluster", "init", _folder.PathOf(), "a", "b", "c", "--set", "checkpoint.http.endpoint=[::]:4713");

        Assert.Equal(ExitCode.Usage, run.ExitCode);
        Assert.Contains("--set, line 1: ", run.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder.PathOf()));
    }
}
