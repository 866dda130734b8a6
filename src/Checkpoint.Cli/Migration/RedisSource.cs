using Checkpoint.Protocol.Collections;
using StackExchange.Redis;

namespace Checkpoint.Cli.Migration;

/// <summary>One key of a Redis, as the change that stores it, or with the reason why there is none.</summary>
internal sealed record SourceKey(byte[] Name, ContentOp.Set? Change, string? Problem);

/// <summary>Reads the keys of one database of a running Redis, and changes nothing there.</summary>
internal sealed class RedisSource(IServer server, int database, TimeProvider clock)
{
    private const int KeysAtOnce = 256;

    /// <summary>What PTTL answers for a key without an expiration, and for an absent one.</summary>
    private const long Forever = -1;

    private const long Absent = -2;

    /// <summary>Keys that are deleted or expire meanwhile are left out. A key can come twice, as in SCAN.</summary>
    public async IAsyncEnumerable<SourceKey> ReadAllAsync()
    {
        var cursor = "0";
        do
        {
            var page = await CallAsync("SCAN", cursor, "COUNT", KeysAtOnce);
            cursor = (string)page[0]!;
            var keys = await Task.WhenAll(((byte[][])page[1]!).Select(ReadAsync));
            foreach (var key in keys.OfType<SourceKey>())
                yield return key;
        }
        while (cursor != "0");
    }

    /// <summary>The other databases that have keys, by their numbers.</summary>
    public async Task<List<string>> OtherDatabasesAsync()
    {
        var sections = await server.InfoAsync("keyspace");
        return [.. sections.SelectMany(section => section, (_, line) => line.Key["db".Length..]).Where(number => number != $"{database}")];
    }

    private static FieldMap FieldsOf(KeyType type, IEnumerable<(byte[] Field, byte[] Value)> fields)
    {
        var map = (FieldMap)CollectionValue.Empty(type);
        foreach (var (field, value) in fields)
            map.Put(field, value);
        return map;
    }

    private static ScoredMembers SortedSetOf(SortedSetEntry[] entries)
    {
        var members = (ScoredMembers)CollectionValue.Empty(KeyType.SortedSet);
        foreach (var entry in entries)
            members.Put((byte[])entry.Element!, entry.Score);
        return members;
    }

    private static ElementList ListOf(RedisValue[] values)
    {
        var list = (ElementList)CollectionValue.Empty(KeyType.List);
        foreach (var value in values)
            list.Insert(list.Count, (byte[])value!);
        return list;
    }

    private Task<RedisResult> CallAsync(string command, params object[] arguments) => server.ExecuteAsync(database, command, arguments);

    /// <returns>Null if the key is gone.</returns>
    private async Task<SourceKey?> ReadAsync(byte[] name)
    {
        if (name.Length is 0 or > SectionId.LengthMaxBytes)
            return new(name, null, $"a key must have 1 to {SectionId.LengthMaxBytes} bytes");
        try
        {
            var type = (string)(await CallAsync("TYPE", name))!;
            if (type is not ("string" or "hash" or "set" or "zset" or "list"))
                return type == "none" ? null : new(name, null, $"the type {type} is not supported");
            var value = await ValueAsync(name, type);
            var now = AisTime.Now(clock);
            var life = (long)await CallAsync("PTTL", name);
            if (life == Absent || value is not { } stored)
                return null;
            if (stored.Data.Length > RedisKeys.ValueMaxBytes)
                return new(name, null, $"a key may take {RedisKeys.ValueMaxBytes >> 20} MiB");
            var lifeMax = (AisTime.End - 1 - now) / AisTime.NanosecondsPerMillisecond;
            var end = life == Forever ? AisTime.End : now + (Math.Min(life, lifeMax) * AisTime.NanosecondsPerMillisecond);
            return new(name, new(new(name), stored.Data, end) { Tag = new(stored.Type, SectionTag.New) }, null);
        }
        catch (RedisServerException refused)
        {
            return new(name, null, $"Redis answered {refused.Message}");
        }
    }

    /// <returns>Null if the key is gone.</returns>
    private async Task<(byte Type, ReadOnlyMemory<byte> Data)?> ValueAsync(byte[] name, string type)
    {
        var keys = server.Multiplexer.GetDatabase(database);
        if (type == "string")
        {
            var text = await keys.StringGetAsync(name);
            return text.IsNull ? null : ((byte)KeyType.Text, (byte[])text!);
        }

        CollectionValue collection = type switch
        {
            "hash" => FieldsOf(KeyType.Hash, (await keys.HashGetAllAsync(name)).Select(entry => ((byte[])entry.Name!, (byte[])entry.Value!))),
            "set" => FieldsOf(KeyType.Set, (await keys.SetMembersAsync(name)).Select(member => ((byte[])member!, Array.Empty<byte>()))),
            "zset" => SortedSetOf(await keys.SortedSetRangeByRankWithScoresAsync(name)),
            _ => ListOf(await keys.ListRangeAsync(name)),
        };
        return collection.Count == 0 ? null : collection.Encode(mayPage: true);
    }
}
