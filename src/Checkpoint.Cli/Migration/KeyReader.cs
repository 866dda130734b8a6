using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>
/// Reads keys with their types and expirations. Replies count against the <c>maxmemory</c> of Redis, and could make it evict keys. So it
/// first asks for the sizes, and then for about <see cref="ReplyBytes"/> at a time.
/// </summary>
internal sealed class KeyReader(RedisConnection redis, TargetLimits limits, TimeProvider clock)
{
    private const int ReplyBytes = 256 * 1024;
    private const int FieldsPerCommand = 1000;

    /// <summary>What PTTL answers for a key without an expiration, and for an absent one.</summary>
    private const long Forever = -1;

    private const long Absent = -2;

    /// <summary>Fields can expire from Redis 7.4 on. Any other error leaves it open, so each hash is then asked.</summary>
    private readonly bool _fieldsMayExpire =
        redis.Call("HPTTL", "", "FIELDS", 1, "").Error?.StartsWith("ERR unknown command", StringComparison.Ordinal) != true;

    /// <summary>The nanoseconds by which an expiration time may be early, because Redis tells only how long a key has left.</summary>
    public long ExpirationError { get; private set; }

    /// <summary>It leaves out the keys that are gone.</summary>
    public IEnumerable<SourceKey> Read(IEnumerable<byte[]> names)
    {
        List<Key> keys = [.. names.Select(name => new Key(name, limits))];
        Ask(keys, key => ["TYPE", key.Name], TakeType);
        ReadSizes([.. keys.Where(key => key.IsReadable)]);
        foreach (var group in GroupsOf(keys))
        {
            var streams = group.FindAll(key => key.Type?.Type == KeyType.Stream);
            Ask(streams, key => ["XINFO", "STREAM", key.Name], (key, info) => key.Stream = new(info));
            if (group is [{ IsReadable: true, Size: > ReplyBytes } large])
                ReadInChunks(large);
            else
                Ask(group, key => key.Type!.WholeCommand(key.Name), (key, reply) => key.Add(reply));
            group.FindAll(key => key.Stream is { HasGroups: true }).ForEach(ReadConsumerGroups);
            if (_fieldsMayExpire)
                FindExpiringFields(group);
            ReadExpirations(group);
            foreach (var key in group.Where(key => !key.IsGone))
                yield return key.Finish();
        }
    }

    private static void TakeType(Key key, RedisReply reply)
    {
        key.Type = SourceType.Named(reply.Text);
        key.IsGone = reply.Text == "none";
        if (key.Type is null)
            key.Problem = $"the type {ByteText.Of(reply.Bytes)} is not supported";
    }

    private void ReadConsumerGroups(Key key)
    {
        List<ConsumerGroup> groups = [];
        Ask([key], _ => ["XINFO", "GROUPS", key.Name], (_, rows) => groups.AddRange(rows.Items.Select(key.Stream!.AddGroup)));
        foreach (var group in groups)
        {
            Ask([key], _ => ["XINFO", "CONSUMERS", key.Name, group.Name], (_, rows) => SourceStream.AddConsumers(group, rows, Now()));
            for (StreamId? next = default(StreamId); next is not null && key.IsReadable;)
                Ask(
                    [key],
                    _ => ["XPENDING", key.Name, group.Name, $"{next}", "+", FieldsPerCommand],
                    (_, rows) => next = SourceStream.AddPending(group, rows, Now()));
            if (group.Consumers.Select(consumer => consumer.Name).Append(group.Name).Any(name => name.Length > ConsumerGroups.NameMaxBytes))
                key.Problem = $"the name of a group or a consumer may have {ConsumerGroups.NameMaxBytes} bytes";
        }

        long Now() => clock.GetUtcNow().ToUnixTimeMilliseconds();
    }

    /// <summary>A key that is larger than <see cref="ReplyBytes"/> is alone in its group.</summary>
    private static IEnumerable<List<Key>> GroupsOf(List<Key> keys)
    {
        List<Key> group = [];
        long bytes = 0;
        foreach (var key in keys)
        {
            if (group.Count > 0 && bytes + key.Size > ReplyBytes)
            {
                yield return group;
                group = [];
                bytes = 0;
            }

            group.Add(key);
            bytes += key.Size;
        }

        yield return group;
    }

    /// <summary>Some services disable MEMORY. A key of unknown size is read whole, and with no other value.</summary>
    private void ReadSizes(List<Key> keys)
    {
        var replies = redis.Pipeline([.. keys.Select(key => key.Type!.SizeCommand(key.Name))]);
        foreach (var (key, reply) in keys.Zip(replies))
            key.Size = reply.Error is not null || reply.IsNil ? ReplyBytes : reply.Number;
    }

    private void ReadInChunks(Key key)
    {
        var type = key.Type!;
        long length = 0;
        Ask([key], _ => [type.LengthCommand, key.Name], (_, reply) => length = reply.Number);
        var step = Math.Max(1, length * ReplyBytes / key.Size);
        if (type.HasCursor)
        {
            Scan(key, step);
            return;
        }

        if (key.Stream is { } stream)
        {
            while (key.IsReadable && stream.Next is { } next)
                Ask([key], _ => [type.ChunkCommand, key.Name, $"{next}", "+", "COUNT", step], (_, reply) => key.Add(reply));
            return;
        }

        for (long first = 0; first < length && key.IsReadable; first += step)
            Ask([key], _ => type.RangeCommand(key.Name, first, first + step - 1), (_, reply) => key.Add(reply));
    }

    private void Scan(Key key, long count)
    {
        var cursor = "0";
        do
        {
            Ask([key], _ => [key.Type!.ChunkCommand, key.Name, cursor, "COUNT", count], (_, page) =>
            {
                cursor = page.Cursor;
                key.Add(page.Items[1]);
            });
        }
        while (cursor != "0" && key.IsReadable);
    }

    /// <summary>Each round asks for some fields of every hash, so that a large hash causes no large replies.</summary>
    private void FindExpiringFields(List<Key> keys)
    {
        var hashes = keys.FindAll(key => key is { IsReadable: true, Type.Type: KeyType.Hash });
        for (var first = 0; ; first += FieldsPerCommand)
        {
            hashes.RemoveAll(hash => hash.Strings.Count / 2 <= first);
            if (hashes.Count == 0)
                return;
            Ask(hashes, CommandOf, (hash, lives) =>
            {
                if (!lives.IsNil && lives.Items.Any(life => life.Number >= 0))
                    hash.Problem = "some of its fields expire, which is not supported";
            });

            object[] CommandOf(Key hash)
            {
                var fields = hash.Strings.Skip(2 * first).Chunk(2).Take(FieldsPerCommand).Select(pair => pair[0]).ToList();
                return ["HPTTL", hash.Name, "FIELDS", fields.Count, .. fields];
            }
        }
    }

    private void ReadExpirations(List<Key> keys)
    {
        var now = AisTime.Now(clock);
        Ask(keys, key => ["PTTL", key.Name], (key, reply) =>
        {
            var life = reply.Number;
            key.IsGone = life == Absent || (key.Strings.Count == 0 && key.Stream is null);
            key.ExpirationTime = life == Forever ? AisTime.End : KeyTime.After(now, life);
        });
        ExpirationError = Math.Max(ExpirationError, AisTime.Now(clock) - now);
    }

    /// <summary>Sends one command for each key that is still readable. A refusal becomes the key's problem.</summary>
    private void Ask(List<Key> keys, Func<Key, object[]> commandOf, Action<Key, RedisReply> take)
    {
        var readable = keys.FindAll(key => key.IsReadable);
        var replies = redis.Pipeline([.. readable.Select(commandOf)]);
        foreach (var (key, reply) in readable.Zip(replies))
        {
            if (reply.Error is null)
                take(key, reply);
            else
                key.Problem = $"Redis answered {reply.Error}";
        }
    }

    /// <summary>What is known of a key so far.</summary>
    private sealed class Key(byte[] name, TargetLimits limits)
    {
        private long _bytesRead;

        public byte[] Name => name;

        public SourceType? Type { get; set; }

        /// <summary>About how many bytes its value has.</summary>
        public long Size { get; set; }

        public List<byte[]> Strings { get; private set; } = [];

        /// <summary>A stream has this instead of strings.</summary>
        public SourceStream? Stream { get; set; }

        public long ExpirationTime { get; set; }

        public bool IsGone { get; set; }

        public string? Problem { get; set; } =
            name.Length is 0 or > SectionId.LengthMaxBytes ? $"a key must have 1 to {SectionId.LengthMaxBytes} bytes" : null;

        public bool IsReadable => !IsGone && Problem is null;

        public void Add(RedisReply reply)
        {
            if (Stream is null)
            {
                Strings.AddRange(reply.Strings);
                _bytesRead += reply.Strings.Sum(bytes => (long)bytes.Length);
                if (Type!.Type != KeyType.Text && reply.Strings.Any(bytes => bytes.Length > RedisKeys.ValueMaxBytes))
                    Problem = $"an element may take {RedisKeys.ValueMaxBytes >> 20} MiB";
            }
            else
            {
                Stream.Add(reply);
                _bytesRead = Stream.Bytes;
            }

            Problem ??= limits.ProblemOf(Type!.Type, _bytesRead);
        }

        /// <summary>It releases the strings, because the keys of one SCAN may be too large for memory together.</summary>
        public SourceKey Finish()
        {
            var strings = Strings;
            var stream = Stream;
            Strings = [];
            Stream = null;
            if (Problem is not null)
                return new(name, null, Problem);
            if (Type!.Type == KeyType.Text)
                return KeyOf((byte)KeyType.Text, SourceType.Joined(strings));
            var collection = stream?.Collect() ?? Type.Collect(strings);
            return KeyOf(collection) with { Elements = collection };
        }

        private SourceKey KeyOf(CollectionValue collection)
        {
            if (!collection.IsLarge && collection.Size <= RedisKeys.ValueMaxBytes)
                return KeyOf((byte)collection.Type, collection.Encode().Data);
            var image = collection.ToImage();
            if (limits.ProblemOf(collection.Type, image.Size) is { } problem)
                return new(name, null, problem);
            return image.Size > RedisKeys.ValueMaxBytes
                ? KeyOf(image.StoredType, default) with { Large = image }
                : KeyOf(image.StoredType, image.Pieces(RedisKeys.ValueMaxBytes).Single());
        }

        private SourceKey KeyOf(byte stored, ReadOnlyMemory<byte> data) =>
            new(name, new(new(name), data, ExpirationTime) { Tag = new(stored, SectionTag.New) }, null);
    }
}
