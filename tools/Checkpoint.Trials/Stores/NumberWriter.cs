using System.Diagnostics;

namespace Checkpoint.Trials.Stores;

/// <summary>
/// Writes rising numbers into one checkpoint until a write fails. Each goes in one vector to three fixed sections and to one slot of a ring, so the content after
/// every write is known.
/// </summary>
public sealed class NumberWriter(CheckpointName name)
{
    private const int Fixed = 3;
    private const int Ring = 64;
    private const int SectionBytes = 1024;

    /// <summary>When each number after <see cref="_first"/> was acknowledged.</summary>
    private readonly List<long> _acknowledged = [];
    private long _first;

    public CheckpointName Name => name;

    public int Acknowledged => _acknowledged.Count;

    public async Task CreateAsync(ICheckpointClient client, CancellationToken cancel)
    {
        var checkpoint = await client.OpenOrCreateAsync(name, new CheckpointAttributes { MaxSections = 1024, MaxSectionSize = SectionBytes }, cancel: cancel);
        for (var section = 0; section < Fixed + Ring; section++)
            await checkpoint.CreateSectionAsync($"{section}", ContentOf(0), cancel: cancel);
    }

    public async Task WriteAsync(ICheckpoint checkpoint, CancellationToken stop)
    {
        try
        {
            for (var number = _first + _acknowledged.Count + 1; ; number++)
            {
                var content = ContentOf(number);
                await checkpoint.WriteAsync([.. Enumerable.Range(0, Fixed).Append(SlotOf(number)).Select(section => new WriteElement($"{section}", 0, content))], stop);
                _acknowledged.Add(Stopwatch.GetTimestamp());
                await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, stop);
            }
        }
        catch (Exception e) when (e is CheckpointException or OperationCanceledException)
        {
            // Its host is gone. The last write was applied at most once.
        }
    }

    /// <summary>Reads the checkpoint after a restart, and goes on from what it has.</summary>
    /// <param name="endedAt">When the hosts were gone.</param>
    /// <returns>The age of the oldest acknowledged write that is lost; null if none is.</returns>
    /// <exception cref="TrialException">The content is not what any write left.</exception>
    public async Task<TimeSpan?> CheckAsync(ICheckpoint checkpoint, long endedAt, CancellationToken cancel)
    {
        var sections = await checkpoint.ReadAsync([.. Enumerable.Range(0, Fixed + Ring).Select(section => new ReadElement($"{section}", 0, SectionBytes))], cancel);
        var last = BitConverter.ToInt64(sections[0].Span);
        var expected = new long[Fixed + Ring];
        Array.Fill(expected, last, 0, Fixed);
        for (var number = Math.Max(1, last - Ring + 1); number <= last; number++)
            expected[SlotOf(number)] = number;
        if (last < _first || last > _first + _acknowledged.Count + 1 || !expected.Zip(sections).All(pair => pair.Second.Span.SequenceEqual(ContentOf(pair.First))))
            throw new TrialException($"{name} has no prefix of writes {_first} to {_first + _acknowledged.Count}: {string.Join(' ', sections.Select(section => BitConverter.ToInt64(section.Span)))}");
        TimeSpan? lost = last - _first < _acknowledged.Count ? Stopwatch.GetElapsedTime(_acknowledged[(int)(last - _first)], endedAt) : null;
        _first = last;
        _acknowledged.Clear();
        return lost;
    }

    private static int SlotOf(long number) => Fixed + (int)(number % Ring);

    private static byte[] ContentOf(long number) => System.Runtime.InteropServices.MemoryMarshal.AsBytes(Enumerable.Repeat(number, SectionBytes / sizeof(long)).ToArray().AsSpan()).ToArray();
}
