using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Which <see cref="ReusedBuffer"/> has the data of an update. Only those of plain writes return to the pool, because nothing else keeps
/// their bytes for long. These are the holders, and all release on the agent's thread:
/// <code>
///   the first holder    until a change is answered with OK, or until an Append is in the log
///   the log             until it is truncated
///   a link              until the other host has the message
///   a job or a thread   for ever, which is rare: see Keep
/// </code>
/// </summary>
internal static class UpdateBuffers
{
    public static ReusedBuffer? Of(ContentOp op) => op switch
    {
        ContentOp.Overwrite overwrite => ReusedBuffer.Of(overwrite.Data),
        ContentOp.Write write => write.Buffer,
        ContentOp.CreateSection create => ReusedBuffer.Of(create.Data),
        _ => null,
    };

    public static ReusedBuffer? Of(LogEntry entry) => entry.Body is LogBody.Content content ? Of(content.Op) : null;

    /// <summary>The entries of one message are in the log. One that is no plain write may use the message's bytes without a hold.</summary>
    public static void OnAppended(IReadOnlyList<LogEntry> entries)
    {
        if (entries is [var first, ..] && Of(first) is { } buffer && entries.All(entry => Of(entry) is not null))
            buffer.EndFirstHold();
    }

    /// <summary>Their data is read later or on another thread, so the collector is left to free it.</summary>
    public static void Keep(IEnumerable<LogEntry> entries)
    {
        foreach (var entry in entries)
            Of(entry)?.TryHold();
    }

    /// <inheritdoc cref="Keep(IEnumerable{LogEntry})"/>
    public static void Keep(HostMessage message)
    {
        if (message is HostMessage.Change change)
            Of(change.Op)?.TryHold();
        else
            Keep((message as HostMessage.Append)?.Entries ?? (message as HostMessage.Fetched)?.Entries ?? []);
    }
}
