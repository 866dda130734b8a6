using System.Runtime.CompilerServices;
using Checkpoint.Client;

namespace Checkpoint.Cli.Connection;

/// <summary>Whole sections out of a checkpoint.</summary>
public static class SectionReads
{
    /// <summary>All of one moment, one buffer an id.</summary>
    public static Task<IReadOnlyList<ReadOnlyMemory<byte>>> ReadAsync(
        this HostLink link, ICheckpoint opened, IEnumerable<SectionId> ids, CancellationToken cancel) =>
        link.CallAsync(_ => opened.ReadAsync([.. ids.Select(id => new ReadElement(id, 0, ReadElement.Whole))], cancel), cancel);

    /// <summary>The same, of those that exist.</summary>
    /// <param name="wanted">Loses those that do not.</param>
    public static async Task<IReadOnlyList<ReadOnlyMemory<byte>>> ReadExistingAsync(
        this HostLink link, ICheckpoint opened, List<SectionId> wanted, CancellationToken cancel)
    {
        while (wanted.Count > 0)
        {
            try
            {
                return await link.ReadAsync(opened, wanted, cancel);
            }
            catch (CheckpointException gone) when (gone.Status == AisStatus.NotExist && gone.ErroneousIndex >= 0 && gone.ErroneousIndex < wanted.Count)
            {
                wanted.RemoveAt(gone.ErroneousIndex);
            }
        }

        return [];
    }

    /// <summary>
    /// Those that still exist of <paramref name="sections"/>, with their present sizes, in batches: each batch is of one moment, the whole is not.
    /// </summary>
    public static async IAsyncEnumerable<(SectionDescriptor Section, ReadOnlyMemory<byte> Data)> ReadAllAsync(
        this HostLink link, ICheckpoint opened, IReadOnlyList<SectionDescriptor> sections, [EnumeratorCancellation] CancellationToken cancel)
    {
        foreach (var batch in ReadBatches.Of(sections))
        {
            var wanted = batch.Select(section => section.Id).ToList();
            var buffers = await link.ReadExistingAsync(opened, wanted, cancel);
            var at = 0;
            foreach (var section in batch)
            {
                if (at < wanted.Count && section.Id == wanted[at])
                    yield return (section with { Size = buffers[at].Length }, buffers[at++]);
            }
        }
    }
}
