using Checkpoint.Cli.Export;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>Writes the keys of a checkpoint into a Redis. It ends at the first refusal, which would hit the other keys too.</summary>
internal sealed class RedisWriter(RedisConnection redis, MigrationReport report, SectionProgress progress, TimeProvider clock)
{
    public async Task CopyAsync(StoredKeys stored, CancellationToken cancel)
    {
        await foreach (var page in stored.ScanAsync(cancel))
        {
            var listed = page.Sections.Where(section => !report.Copied.Contains(section.Id)).Select(section => (section.Id, section.Facts.Size));
            foreach (var batch in KeyBatches.Of(listed, key => key.Id.Length + key.Size))
                Write(Readable(await stored.ReadAsync(batch, cancel)));
        }
    }

    private static string? ProblemOf(StoredKey key)
    {
        if (key.Id.IsDefault)
            return "the default section has no name";
        if (key.Pieces is null)
            return "it was written during the copy";
        try
        {
            return key.Type == KeyType.Text || key.Open().Exists ? null : "it has no elements";
        }
        catch (WireFormatException damage)
        {
            return $"it is damaged: {damage.Message}";
        }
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
                Send(commands);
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

    private IEnumerable<object[]> CommandsOf(StoredKey key)
    {
        var name = key.Id.Bytes.ToArray();
        foreach (var command in key.Type == KeyType.Text ? [["SET", name, key.Whole.ToArray()]] : KeyCommands.Of(name, key.Open(), clock))
            yield return command;
        if (key.Facts.ExpirationTime != AisTime.End)
            yield return ["PEXPIRE", name, (key.Facts.ExpirationTime - AisTime.Now(clock)) / AisTime.NanosecondsPerMillisecond];
    }

    private void Send(List<object[]> commands)
    {
        var replies = redis.Pipeline(commands);
        var refused = replies.FindIndex(reply => reply.Error is not null);
        if (refused >= 0)
            throw new CliFailure(
                ExitCode.Refused,
                $"Redis has refused {commands[refused][0]} after {report.Copied.Count} keys: {replies[refused].Error}",
                "remove the cause, and run this again with --overwrite. Streams need Redis 7 or Valkey");
        progress.AddBytes(commands.Sum(KeyCommands.BytesOf));
    }
}
