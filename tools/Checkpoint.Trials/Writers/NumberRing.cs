using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace Checkpoint.Trials.Writers;

/// <summary>
/// The sections of one <see cref="NumberedWriter"/>, and what they must hold. Write n is one vector. It fills each head cell, and slot n
/// modulo the number of slots, with n. So the content after every write is known.
/// </summary>
/// <param name="cellsPerSection">Divides the number of all cells.</param>
public sealed class NumberRing(string name, int heads, int slots, int cellBytes, int cellsPerSection)
{
    private readonly long[] _acknowledged = new long[heads + slots];

    /// <summary>The highest number that each cell may hold: a write that ended in TIMEOUT may have been applied.</summary>
    private readonly long[] _possible = new long[heads + slots];

    /// <summary>One section of 8-byte slots.</summary>
    public NumberRing(string name, int slots = 512)
        : this(name, heads: 0, slots, sizeof(long), cellsPerSection: slots)
    {
    }

    public string Name => name;

    /// <summary>The last write that the ring had when its present writer began.</summary>
    public long Start { get; private set; }

    /// <summary>The acknowledged writes since then, with timestamps of <see cref="Stopwatch"/>.</summary>
    public ConcurrentQueue<(long Number, long Asked, long Answered)> Acknowledged { get; } = new();

    private IEnumerable<SectionId> Sections => Enumerable.Range(0, _possible.Length / cellsPerSection).Select(SectionOf);

    public Task CreateAsync(ICheckpoint checkpoint, CancellationToken cancel) =>
        Task.WhenAll(Sections.Select(id => checkpoint.SetAsync(id, new byte[cellsPerSection * cellBytes], cancel: cancel).AsTask()));

    public WriteElement[] VectorOf(long number)
    {
        var content = MemoryMarshal.AsBytes<long>([.. Enumerable.Repeat(number, cellBytes / sizeof(long))]).ToArray();
        return [.. CellsOf(number).Select(cell => new WriteElement(SectionOf(cell / cellsPerSection), OffsetOf(cell), content))];
    }

    public void Wrote(long number, AisStatus status, long asked)
    {
        foreach (var cell in CellsOf(number))
        {
            if (status is AisStatus.Ok or AisStatus.Timeout)
                _possible[cell] = number;
            if (status == AisStatus.Ok)
                _acknowledged[cell] = number;
        }

        if (status == AisStatus.Ok)
            Acknowledged.Enqueue((number, asked, Stopwatch.GetTimestamp()));
    }

    /// <returns>The number in each cell, or -1 for a cell that is torn.</returns>
    public async Task<long[]> ReadAsync(ICheckpoint checkpoint, CancellationToken cancel)
    {
        var sections = await checkpoint.ReadAsync([.. Sections.Select(id => new ReadElement(id, 0, cellsPerSection * cellBytes))], cancel);
        var numbers = sections.SelectMany(section => MemoryMarshal.Cast<byte, long>(section.Span).ToArray()).ToList();
        if (numbers.Count * sizeof(long) != _possible.Length * cellBytes)
            throw new TrialException($"the sections of {name} have only {numbers.Count * sizeof(long)} bytes");
        return [.. numbers.Chunk(cellBytes / sizeof(long)).Select(cell => cell.All(number => number == cell[0]) ? cell[0] : -1)];
    }

    /// <returns>The first cell that has lost an acknowledged write or has a refused one; null if there is none.</returns>
    public string? FaultIn(long[] cells) => cells.Index()
        .Where(cell => cell.Item < _acknowledged[cell.Index] || cell.Item > _possible[cell.Index])
        .Select(cell => $"cell {cell.Index} of {name} has {cell.Item}, and {_acknowledged[cell.Index]} was acknowledged")
        .FirstOrDefault();

    /// <summary>
    /// Goes on from what a restart has left, which may lack the last writes. It needs a head, and a writer that stops at an error.
    /// </summary>
    /// <returns>When the oldest lost write was acknowledged; null if none is lost.</returns>
    /// <exception cref="TrialException">The content is not what any write left.</exception>
    public long? Resume(long[] cells)
    {
        var last = cells[0];
        var expected = new long[cells.Length];
        for (var number = Math.Max(1, last - slots + 1); number <= last; number++)
            Array.ForEach(CellsOf(number), cell => expected[cell] = number);
        if (last < Start || last > Start + Acknowledged.Count + 1 || !cells.SequenceEqual(expected))
            throw new TrialException($"{name} has no prefix of writes {Start} to {Start + Acknowledged.Count}: {string.Join(' ', cells)}");
        var lost = Acknowledged.Where(write => write.Number > last).Min(write => (long?)write.Answered);
        Start = last;
        Acknowledged.Clear();
        cells.CopyTo(_acknowledged, 0);
        cells.CopyTo(_possible, 0);
        return lost;
    }

    private int[] CellsOf(long number) => [.. Enumerable.Range(0, heads), heads + (int)(number % slots)];

    private SectionId SectionOf(int section) => new($"{name}.{section}");

    private int OffsetOf(int cell) => cell % cellsPerSection * cellBytes;
}
