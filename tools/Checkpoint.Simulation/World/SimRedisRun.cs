using System.Text;
using Checkpoint.Redis;

namespace Checkpoint.Simulation;

/// <summary>One attempt of a host at a command. It counts only if it is committed, or its reply is sent.</summary>
/// <param name="now">Milliseconds since 1970 UTC, from which the host has computed expiration times and stream ids.</param>
internal sealed class SimRedisRun(SimRedisCommand command, long now, Reply reply)
{
    public SimRedisCommand Command => command;

    public long Now => now;

    /// <summary>Its reply, as <see cref="SimRedisModel"/> writes one.</summary>
    public string Text => field ??= TextOf(reply);

    /// <summary>That of the watched key, if there is one.</summary>
    public SectionPosition? Position { get; init; }

    /// <summary>The index of the state of the database that it has made or seen; null while that is not known.</summary>
    public int? State { get; set; }

    public override string ToString() => $"{command} gets {Text}";

    private static string TextOf(Reply reply) => reply switch
    {
        Reply.Status status => status.Text,
        Reply.Number number => $"{number.Value}",
        Reply.Bulk bulk => Encoding.ASCII.GetString(bulk.Bytes.Span),
        Reply.List list => SimRedisModel.ListOf(list.Items.Select(TextOf)),
        Reply.Error error => error.Text.Split(' ')[0],
        Reply.Null => SimRedisModel.Nil,
        _ => $"{reply}",
    };
}
