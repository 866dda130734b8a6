using Checkpoint.Trials.Redis;
using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Soak;

/// <summary>Numbered jobs that pass a consumer group one at a time. Each must be delivered, and never after its acknowledgement.</summary>
internal sealed class GroupJobs
{
    private const string Key = "jobs-of-a-group";
    private const string Group = "workers";

    private bool _hasGroup;
    private bool _isDelivered;

    public long Done { get; private set; }

    /// <exception cref="IOException">The outcome of a command is unknown. The next step goes on with the same job.</exception>
    public async Task StepAsync(RespClient client)
    {
        if (!_hasGroup)
            await RepeatSafelyAsync(client, "BUSYGROUP", "XGROUP", "CREATE", Key, Group, "0", "MKSTREAM");
        _hasGroup = true;

        var id = $"{Done + 1}-0";
        if (!_isDelivered)
        {
            await RepeatSafelyAsync(client, "ERR The ID specified", "XADD", Key, "MAXLEN", "~", "1000", id, "job", id);
            List<string> delivered = [.. await ReadAsync(client, "0"), .. await ReadAsync(client, ">")];
            Check(delivered.SequenceEqual([id]), $"the group has delivered [{string.Join(", ", delivered)}] instead of {id}");
            _isDelivered = true;
        }

        Served(await client.CallAsync("XACK", Key, Group, id));
        _isDelivered = false;
        Done++;
    }

    /// <param name="isDone">The beginning of the error with which a repeated command is answered.</param>
    private static async Task RepeatSafelyAsync(RespClient client, string isDone, params string[] command)
    {
        var reply = await client.CallAsync(command);
        if (reply.Kind != '-' || !reply.Text.StartsWith(isDone, StringComparison.Ordinal))
            Served(reply);
    }

    private static async Task<IEnumerable<string>> ReadAsync(RespClient client, string from)
    {
        var reply = Served(await client.CallAsync("XREADGROUP", "GROUP", Group, "worker", "STREAMS", Key, from));
        return reply.Items is [{ Items: [_, { Items: { } entries }] }] ? entries.Select(entry => entry.Items![0].Text) : [];
    }
}
