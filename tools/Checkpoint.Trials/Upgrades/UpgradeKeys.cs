using System.Text;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Trials.Upgrades;

/// <summary>Redis keys that are written between the steps of an upgrade. Every host must keep giving the same replies.</summary>
internal sealed class UpgradeKeys(string directory)
{
    public const string Database = "redis";

    /// <summary>So many elements exceed a page, so a collection is paged from its first round on.</summary>
    private const int ElementsPerRound = 300;

    private readonly string _users = Path.Combine(directory, "redis-users");
    private readonly string _password = RedisUser.NewPassword();
    private readonly int[] _ports = LoopbackPorts.Free(TrialSite.Hosts);
    private readonly List<(string[] Command, string Reply)> _expected = [];
    private int _elements;

    public int Rounds { get; private set; }

    public void CreateUser()
    {
        var user = new RedisUser(RedisUser.DefaultName, RedisUser.HashOf(Encoding.ASCII.GetBytes(_password)), [new(Database, true)]);
        File.WriteAllText(_users, user.Line);
    }

    /// <summary>The arguments that give a host its Redis endpoint.</summary>
    public string[] ArgumentsOf(int host) =>
        ["--set", $"checkpoint.redis.endpoint={_ports[host]}", "--set", $"checkpoint.redis.users-file={_users}"];

    /// <summary>Adds a string that expires, and a field to a hash that all rounds share.</summary>
    public async Task WriteAsync(int host)
    {
        Rounds++;
        var (key, value) = ($"key-{Rounds}", $"value-{Rounds}");
        using var client = await RespClient.ConnectAsync(_ports[host], _password);
        await ExpectAsync(client, host, ["SET", key, value, "EX", "86400"], "+OK");
        await ExpectAsync(client, host, ["HSET", "hash", key, value], ":1");
        var fencing = await client.CallAsync("CHECKPOINT.FENCE", key, value);
        if (fencing.Kind != ':')
            throw new TrialException($"{key} has no fencing number: {fencing}");
        _expected.Add((["GET", key], $"${value}"));
        _expected.Add((["HGET", "hash", key], $"${value}"));
        _expected.Add((["CHECKPOINT.FENCE", key, value], $"{fencing}"));
        _expected.Add((["EVAL", "return redis.call('TTL', KEYS[1]) > 0", "1", key], ":1"));
    }

    /// <summary>Adds elements to a hash, a set, a sorted set and a list, whose pages the hosts of each release change in place.</summary>
    public async Task ExtendCollectionsAsync(int host)
    {
        var numbers = Enumerable.Range(_elements, ElementsPerRound).ToList();
        _elements += ElementsPerRound;
        string[] elements = [.. numbers.Select(ElementOf)];
        string[] pairs = [.. numbers.SelectMany(number => new[] { $"{number}", ElementOf(number) })];
        using var client = await RespClient.ConnectAsync(_ports[host], _password);
        await ExpectAsync(client, host, ["HSET", "paged-hash", .. pairs], $":{ElementsPerRound}");
        await ExpectAsync(client, host, ["SADD", "paged-set", .. elements], $":{ElementsPerRound}");
        await ExpectAsync(client, host, ["ZADD", "paged-sorted-set", .. pairs], $":{ElementsPerRound}");
        await ExpectAsync(client, host, ["RPUSH", "paged-list", .. elements], $":{_elements}");
        var (last, element) = (numbers[^1], elements[^1]);
        _expected.Add((["HGET", "paged-hash", $"{last}"], $"${element}"));
        _expected.Add((["SISMEMBER", "paged-set", element], ":1"));
        _expected.Add((["ZRANK", "paged-sorted-set", element], $":{last}"));
        _expected.Add((["LINDEX", "paged-list", $"{last}"], $"${element}"));
    }

    public async Task ExtendStreamAsync(int host)
    {
        var id = $"{Rounds}-1";
        using var client = await RespClient.ConnectAsync(_ports[host], _password);
        await ExpectAsync(client, host, ["XADD", "stream", id, "round", $"{Rounds}"], $"${id}");
        _expected.Add((["XRANGE", "stream", id, id], $"*[*[${id}, *[$round, ${Rounds}]]]"));
    }

    public async Task CheckAsync()
    {
        for (var host = 0; host < _ports.Length; host++)
        {
            using var client = await RespClient.ConnectAsync(_ports[host], _password);
            foreach (var (command, reply) in _expected)
                await ExpectAsync(client, host, command, reply);
        }
    }

    private static string ElementOf(int number) => $"element-{number}";

    private static async Task ExpectAsync(RespClient client, int host, string[] command, string expected)
    {
        var reply = await client.CallAsync(command);
        if ($"{reply}" != expected)
            throw new TrialException($"{string.Join(' ', command)} at node{host + 1}: expected {expected}, got {reply}");
    }
}
