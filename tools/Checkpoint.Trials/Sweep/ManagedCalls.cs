using static Checkpoint.Trials.Sweep.SweepCall;

namespace Checkpoint.Trials.Sweep;

/// <summary>The calls of the .NET client. A typed call or a Try form sends the same request as the one that is timed.</summary>
/// <param name="filled">Opened by <paramref name="client"/>.</param>
/// <param name="other">A client of the same host, which writes what <paramref name="client"/> is told of.</param>
internal sealed class ManagedCalls(SweepSetting setting, CheckpointClient client, ICheckpoint filled, CheckpointClient other)
{
    private static readonly SectionCodec<byte[]> Codec = new(bytes => bytes, bytes => bytes.ToArray());

    private byte[] Value => setting.Value;

    public SweepCall[] Calls(CheckpointClientOptions contact) =>
    [
        Of("connect, dispose", null, async _ => await (await CheckpointClient.ConnectAsync(contact)).DisposeAsync()),
        Of("open, close", RedisStep.Exists, async _ => await (await client.OpenAsync(setting.Filled)).CloseAsync()),
        Of("create, unlink, close", RedisStep.CreateAndDelete, CreateAndUnlinkAsync),
        Counting("list, per checkpoint", RedisStep.Scan, async _ => (await client.ListAsync()).Count),
        Of("describe", RedisStep.Size, async _ => await client.DescribeAsync(setting.Filled)),
        Of("status", RedisStep.Size, async _ => await filled.GetStatusAsync()),
        Of("members", RedisStep.Size, async _ => await client.GetMembersAsync()),
        Of("set retention", RedisStep.Expire, number => filled.SetRetentionAsync(TimeSpan.FromMilliseconds(number % 2))),
        Of("create, delete a section", RedisStep.CreateAndDelete, CreateAndDeleteAsync),
        Of("the same, ephemeral", RedisStep.CreateAndDelete, CreateAndDeleteEphemeralAsync),
        Of("set expiration", RedisStep.Expire, number => filled.SetExpirationAsync(setting.ChooseId(number), TimeSpan.FromDays(1))),
        Of("set", RedisStep.Set, number => filled.SetAsync(setting.ChooseId(number), Value)),
        Of("overwrite", RedisStep.Set, number => filled.OverwriteAsync(setting.ChooseId(number), Value)),
        Of("write", RedisStep.SetRange, number => filled.WriteAsync(setting.ChooseId(number), 0, Value)),
        Of("commit", RedisStep.Transaction, number => filled.CommitAsync(TwoSets(number))),
        Of("update", RedisStep.Writing("WATCH key:0; GET key:0; MULTI; SET key:0 {v}; EXEC"), UpdateAsync),
        Of("read", RedisStep.Get, async number => await filled.ReadAsync(setting.ChooseId(number))),
        Of("read with position", RedisStep.Get, async number => await filled.ReadSectionAsync(setting.ChooseId(number))),
        Of("stale read", RedisStep.Get, async number => await client.ReadStaleAsync(setting.Filled, setting.ChooseId(number))),
        Counting("iterate, per section", RedisStep.Scan, _ => filled.SectionsAsync().CountAsync()),
        Counting("open a copy, per section", RedisStep.Pipeline(RedisStep.Get.Commands, 16), OpenCopyAsync),
        new("a change is told", RedisStep.Set, TellChangesAsync),
        Of("lead, resign", RedisStep.CreateAndDelete, _ => new(client.RunAsActiveAsync("sweep", (_, _) => Task.CompletedTask))),
    ];

    private async ValueTask CreateAndUnlinkAsync(int number)
    {
        var name = $"{setting.Prefix}-{number}";
        await using var created = await client.OpenOrCreateAsync(name, setting.Attributes);
        await client.UnlinkAsync(name);
    }

    private async ValueTask CreateAndDeleteAsync(int number) =>
        await filled.DeleteSectionAsync(await filled.CreateSectionAsync("new", Value));

    private async ValueTask CreateAndDeleteEphemeralAsync(int number) =>
        await filled.DeleteSectionAsync(await filled.CreateEphemeralSectionAsync("new", Value));

    private CheckpointTransaction TwoSets(int number) =>
        new CheckpointTransaction().Set(setting.ChooseId(number), Value).Set("committed", Value);

    private async ValueTask UpdateAsync(int number) => await filled.UpdateAsync(setting.ChooseId(number), _ => Value);

    private async ValueTask<int> OpenCopyAsync(int number)
    {
        await using var copy = await client.OpenCopyAsync(setting.Filled, Codec);
        return copy.Count;
    }

    private async Task<long> TellChangesAsync(TimeSpan time)
    {
        await using var writer = await other.OpenAsync(setting.Filled);
        await using var changes = await filled.ChangesAsync();
        await using var told = changes.GetAsyncEnumerator();
        return await Of("", null, WriteAndHearAsync).Run(time);

        async ValueTask WriteAndHearAsync(int number)
        {
            await writer.OverwriteAsync(setting.ChooseId(number), Value);
            await told.MoveNextAsync();
        }
    }
}
