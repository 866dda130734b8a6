using Checkpoint.Client;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Connection;

/// <summary>Which sections of a checkpoint are collections of Redis clients.</summary>
public sealed class KeyTypes
{
    private readonly Dictionary<SectionId, byte> _stored = [];

    public bool HasCollections => _stored.Count > 0;

    /// <summary>It finds none before host protocol 6.</summary>
    public static async Task<KeyTypes> ReadAsync(HostLink link, ICheckpoint opened, CancellationToken cancel)
    {
        var types = new KeyTypes();
        var hasKeys = await link.HasRedisKeysAsync(opened.Name.Equals, cancel);
        if (!hasKeys)
            return types;

        // Without this question a host takes us for an older release, and gives us collections in their oldest encoding.
        if (await link.ProtocolAsync(cancel) >= ProtocolFor.StreamExports)
            await link.AskAsync<SessionProtocol.CheckpointList>(new SessionProtocol.ListVersion3Checkpoints(), cancel);
        var cursor = 0u;
        do
        {
            var answer = await link.AskAsync<SessionProtocol.Data>(new SessionProtocol.Scan(((SessionCheckpoint)opened).Id, cursor), cancel);
            var page = ScanPage.Read(answer.Buffers[0]);
            foreach (var (id, facts) in page.Sections.Where(section => section.Facts.Tag.Type != (byte)KeyType.Text))
                types._stored[id] = facts.Tag.Type;
            cursor = page.Next;
        }
        while (cursor != 0);

        return types;
    }

    /// <summary>As the section's tag has it.</summary>
    public byte StoredTypeOf(SectionId id) => _stored.GetValueOrDefault(id);

    public string NameOf(SectionId id) => RedisKeys.NameOf(RedisKeys.TypeOf(StoredTypeOf(id)));
}
