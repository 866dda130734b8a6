using System.Buffers.Binary;

namespace Checkpoint.Trials.Promises;

/// <summary>Writes, reads and synchronizes an asynchronous checkpoint, for a <see cref="PrefixJudge"/>. Each window has sections of its own.</summary>
public sealed class AsynchronousWriter(string property, CreationFlags flags, Action<string> wrong)
{
    private const string Reads = "reads";
    private const string Safe = "writes synchronized";
    private const string Lost = "lost as allowed";
    private const int WritesASynchronize = 3;

    /// <summary>Below the lease: a host that is cut off acknowledges a write or two that nobody else has.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private ICheckpoint _handle = null!;

    public string Name => $"safCkpt=faults-{property}";

    public Tally Tally { get; } = new(property, wrong, Reads, Safe, Lost);

    public async Task StartAsync(ICheckpointClient client, CancellationToken cancel) =>
        _handle = (await Attempt.OpenAsync([client], Name, new CheckpointAttributes { Flags = flags }, cancel))[0];

    public async Task WorkAsync(int window, CancellationToken over)
    {
        var (sections, judge, isRight) = (SectionsOf(window), new PrefixJudge(), true);
        while (!over.IsCancellationRequested && await Attempt.OnceAsync(() => PrepareAsync(window), AisStatus.NotExist) != AisStatus.Ok)
            await Attempt.PauseAsync(Pause, over);
        while (isRight && !over.IsCancellationRequested)
        {
            await Attempt.PauseAsync(Pause, over);
            judge.Wrote(await Attempt.OnceAsync(() => WriteAsync(sections, judge.Next)));
            await Attempt.OnceAsync(async () =>
            {
                isRight = await JudgeAsync(sections, judge);
                if (!isRight || judge.Next % WritesASynchronize != 0)
                    return;
                await _handle.SynchronizeAsync();
                judge.Synchronized();
                isRight = await JudgeAsync(sections, judge);
            });
        }

        Tally.Add(Safe, judge.Safe);
        Tally.Add(Lost, judge.Lost);
    }

    private static SectionId[] SectionsOf(int window) => [$"one{window}", $"other{window}"];

    /// <summary>A failover may take the new sections too, until they were there before and after a Synchronize.</summary>
    private async Task PrepareAsync(int window)
    {
        foreach (var section in SectionsOf(window - 1))
            await _handle.TryDeleteSectionAsync(section);
        foreach (var section in SectionsOf(window))
            await _handle.TryCreateSectionAsync(section, new byte[PrefixJudge.HeadBytes]);
        await _handle.SynchronizeAsync();
        await ReadAsync(SectionsOf(window));
    }

    private async Task WriteAsync(SectionId[] sections, int write)
    {
        byte[] head = new byte[PrefixJudge.HeadBytes], mark = [1];
        BinaryPrimitives.WriteInt32LittleEndian(head, write);
        await _handle.WriteAsync([.. sections.SelectMany(section => new WriteElement[] { new(section, 0, head), new(section, PrefixJudge.OffsetOf(write), mark) })]);
    }

    private ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>> ReadAsync(SectionId[] sections) =>
        _handle.ReadAsync([.. sections.Select(section => new ReadElement(section, 0, ReadElement.Whole))]);

    private async Task<bool> JudgeAsync(SectionId[] sections, PrefixJudge judge)
    {
        var read = await ReadAsync(sections);
        var fault = judge.Read(read[0].ToArray(), read[1].ToArray());
        Tally.Judged(Reads, fault);
        return fault is null;
    }
}
