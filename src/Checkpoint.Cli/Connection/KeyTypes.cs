using Checkpoint.Client;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Connection;

/// <summary>Which sections of a checkpoint are collections of Redis clients.</summary>
public sealed class KeyTypes
{
    private readonly Dictionary<SectionId, byte> _stored = [];

    public bool HasCollections => _stored.Count > 0;

    public static async Task<KeyTypes> ReadAsync(HostLink link, ICheckpoint opened, CancellationToken cancel)
    {
        var types = new KeyTypes();
        if (!opened.Attributes.Flags.IsSynchronous())
            return types;

        // A host that is catching up does not list the checkpoint among those with Redis keys, so only a scan can tell.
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
