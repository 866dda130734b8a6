using System.Text.Json.Nodes;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cli.Clusters;

namespace Checkpoint.Tests.Inputs;

/// <summary>A wrong value gets an error in the user's terms, before any host is asked.</summary>
public sealed class OptionTests
{
    [Theory(DisplayName = "An option says which values it takes")]
    [InlineData("raise c --max-sections 1e6", "'1e6' is not a number from 0 to 4294967295")]
    [InlineData("raise c --max-sections -1", "'-1' is not a number from 0 to 4294967295")]
    [InlineData("cluster init d a b c --redis-user u --redis-port 6379.0", "'6379.0' is not a number")]
    [InlineData("cluster init d a b c --set checkpoint.store.level", "--set takes KEY=VALUE")]
    [InlineData("migrate rediss://127.0.0.1:1 c --redis-authority ", "the name of a file for TLS with Redis is empty")]
    [InlineData("cluster renew d --authority-step one", "'one' is not a number")]
    [InlineData("users set f u --databases 1k", "'1k' is not a number")]
    public async Task Value(string line, string error)
    {
        var run = await CliRun.OfAsync(line.Split(' '));

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(error, run.Error);
    }

    [Theory(DisplayName = "A wrong value in cluster.json is named as damage, and only a higher format asks for a later release")]
    [InlineData("format", "2.0", "is damaged: its format must be a whole number")]
    [InlineData("format", "0", "is damaged: its format must be a whole number")]
    [InlineData("format", "3", "use a later release")]
    [InlineData("revision", "\"one\"", "is damaged: $.revision has a value of the wrong kind")]
    [InlineData("revision", "2147483647", "is damaged: revision and authoritySteps must be")]
    [InlineData("authoritySteps", "-4", "is damaged: revision and authoritySteps must be")]
    [InlineData("redisPort", "70000", "is damaged: redisPort must be")]
    [InlineData("machines", "[]", "is damaged: it must have machines with etcd")]
    [InlineData("machines", "[null]", "is damaged: a list has a null")]
    [InlineData("machines", "[{}]", "is damaged: $.machines[0] lacks 'name'")]
    [InlineData("mirrors", """[{"name": "../x", "node": "x", "hasEtcd": false, "isFounder": false}]""", "cannot name a machine")]
    public async Task Cluster_file(string field, string value, string error)
    {
        using var folder = new ClusterFolder();
        await folder.InitAsync();
        var json = JsonNode.Parse(await File.ReadAllTextAsync(folder.PathOf("cluster.json")))!;
        json[field] = JsonNode.Parse(value);
        await File.WriteAllTextAsync(folder.PathOf("cluster.json"), $"{json}");

        var run = await folder.TryAsync("renew");

        Assert.Equal(5, run.ExitCode);
        Assert.Contains(error, run.Error);
    }
}
