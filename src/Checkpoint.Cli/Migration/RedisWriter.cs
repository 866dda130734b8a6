using Checkpoint.Cli.Export;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>Writes the keys of a checkpoint into a Redis. It ends at the first refusal, which would hit the other keys too.</summary>
internal sealed class RedisWriter(
    RedisConnection redis, RedisSource target, MigrationReport report, SectionProgress progress, TimeProvider clock)
{
    /// <summary>No Redis can be set to refuse a shorter argument.</summary>
    private const int AcceptedBytes = 1 << 20;

    /// <summary>About what Redis needs for a key or an element beside its bytes.</summary>
    private const int WordOverheadBytes = 64;

    /// <summary>Redis closes the connection at an argument above one of these.</summary>
    private static readonly string[] SizeSettings = ["proto-max-bulk-len", "client-query-buffer-limit"];

    /// <summary>Times are sent as points on the clock of Redis, because a duration would grow by the time of the transfer.</summary>
    private readonly long _clockOffset = ClockOffsetOf(redis, clock);

    /// <summary>Those that Redis has told.</summary>
    private readonly List<(string Setting, long Bytes)> _sizeLimits =
    [
        .. from setting in SizeSettings
           let reply = redis.Call("CONFIG", "GET", setting)
           where reply.Error is null && reply.Items.Count == 2
           select (setting, reply.Items[1].Number),
    ];

    public async Task CopyAsync(StoredKeys stored, CancellationToken cancel)
    {
        await foreach (var page in stored.ScanAsync(cancel))
        {
            var listed = page.Sections.Where(section => !report.Copied.Contains(section.Id)).Select(section => (section.Id, section.Facts.Size));
            foreach (var batch in KeyBatches.Of(listed, key => key.Id.Length + key.Size))
                Write(Readable(await stored.ReadAsync(batch, cancel)));
        }
    }

    /// <returns>
    /// The milliseconds by which the clock of Redis is ahead; 0 if Redis refuses TIME, and the comparison then finds out.
    /// </returns>
    private static long ClockOffsetOf(RedisConnection redis, TimeProvider clock)
    {
        var before = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var time = redis.Call("TIME");
        var after = clock.GetUtcNow().ToUnixTimeMilliseconds();
        if (time.Error is not null || time.Items is not [var seconds, var microseconds])
            return 0;
        return (seconds.Number * 1000) + (microseconds.Number / 1000) - ((before + after) / 2);
    }

    private static long LongestOf(IEnumerable<object[]> commands) =>
        commands.SelectMany(command => command.OfType<byte[]>()).Select(word => (long)word.Length).DefaultIfEmpty().Max();

    private string? ProblemOf(StoredKey key)
    {
        if (key.Id.IsDefault)
            return "the default section has no name";
        if (key.Pieces is null)
            return "it was written during the copy";
        try
        {
            return key.Type == KeyType.Text || key.Open().Exists ? SizeProblemOf(key) : "it has no elements";
        }
        catch (WireFormatException damage)
        {
            return $"it is damaged: {damage.Message}";
        }
    }

    private string? SizeProblemOf(StoredKey key)
    {
        foreach (var (setting, bytes) in _sizeLimits.Where(limit => limit.Bytes < key.Facts.Size))
        {
            var longest = LongestOf(CommandsOf(key));
            if (longest > bytes)
                return $"it has a value of {longest} bytes, and the {setting} of Redis is {bytes}";
        }

        return null;
    }

    private List<StoredKey> Readable(List<StoredKey> keys)
    {
        List<StoredKey> readable = [];
        foreach (var key in keys.Where(key => key.Exists))
        {
            if (ProblemOf(key) is { } problem)
                report.NotCopied[$"{key.Id}"] = problem;
            else
                readable.Add(key);
        }

        return readable;
    }

    private void Write(List<StoredKey> keys)
    {
        // No element may be added to an old value, so the deletions must have succeeded first.
        var deletions = keys.Where(key => key.Type != KeyType.Text).Select(object[] (key) => ["UNLINK", key.Id.Bytes.ToArray()]).ToList();
        Send(deletions);
        try
        {
            foreach (var commands in KeyBatches.Of(keys.SelectMany(CommandsOf), KeyCommands.BytesOf))
            {
                RequireRoom(commands);
                Send(commands);
            }
        }
        catch (Exception failed) when (failed is CliFailure or WireFormatException)
        {
            Send(deletions); // A part of a collection would pass for all of it.
            throw;
        }

        foreach (var key in keys)
        {
            report.Copied.Add(key.Id);
            report.Bytes += key.Facts.Size;
            progress.AddSection(0);
        }
    }

    /// <summary>Redis holds the request and the values at the same time.</summary>
    private void RequireRoom(List<object[]> commands)
    {
        var bytes = commands.Sum(command => (2 * KeyCommands.BytesOf(command)) + (WordOverheadBytes * command.Length));
        if (target.WouldEvict(bytes))
            throw new CliFailure(
                ExitCode.Refused,
                $"Redis is too close to its maxmemory after {report.Copied.Count} keys, and would evict keys of any database",
                "raise its maxmemory, and run this again with --overwrite");
    }

    private IEnumerable<object[]> CommandsOf(StoredKey key)
    {
        var name = key.Id.Bytes.ToArray();
        var commands = key.Type == KeyType.Text ? [["SET", name, key.Whole.ToArray()]] : KeyCommands.Of(name, key.Open(), _clockOffset);
        foreach (var command in commands)
            yield return command;
        if (key.Facts.ExpirationTime != AisTime.End)
            yield return ["PEXPIREAT", name, Saturating.Add(KeyTime.MillisecondsOf(key.Facts.ExpirationTime), _clockOffset)];
    }

    private void Send(List<object[]> commands)
    {
        var replies = Pipeline(commands);
        var refused = replies.FindIndex(reply => reply.Error is not null);
        if (refused >= 0)
            throw new CliFailure(
                ExitCode.Refused,
                $"Redis has refused {commands[refused][0]} after {report.Copied.Count} keys: {replies[refused].Error}",
                "remove the cause, and run this again with --overwrite"
                + (commands[refused][0] is "XSETID" or "XGROUP" ? ". Streams need Redis 7 or Valkey" : ""));
        progress.AddBytes(commands.Sum(KeyCommands.BytesOf));
    }

    /// <summary>Many services refuse CONFIG, so their limits show only as the end of the connection.</summary>
    private List<RedisReply> Pipeline(List<object[]> commands)
    {
        try
        {
            var replies = redis.Pipeline(commands);
            var closing = replies.Find(reply => reply.Error?.StartsWith("ERR Protocol error", StringComparison.Ordinal) == true);
            return closing is null ? replies : throw new RedisSourceException($"it answers {closing.Error}");
        }
        catch (RedisSourceException failed) when (LongestOf(commands) > AcceptedBytes)
        {
            throw new RedisSourceException(
                $"{failed.Message} at a value of {LongestOf(commands)} bytes, which may be above its {string.Join(" or ", SizeSettings)}");
        }
    }
}
