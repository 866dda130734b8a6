using System.Buffers.Binary;
using Checkpoint.Trials.Histories;

namespace Checkpoint.Trials.Faults;

/// <summary>
/// Chooses the calls of one client by chance. Sections are new in each window, and some are used together by vectors. No two calls write the same bytes, so a
/// read tells which it saw. Writes fill or leave whole slots: the checker's search stays short. Few calls are about names of checkpoints, and few about a large section.
/// </summary>
public sealed class CallPlan(int window, int client, bool onlyReads, Random random)
{
    private const int SlotBytes = 8;
    private const int Slots = 3;

    /// <summary>Sections of each group.</summary>
    private static readonly int[] Groups = [1, 1, 1, 1, 2, 2, 3, 3];

    /// <summary>Sections that are created once, and stay as they are: who follows the changes is told of each once, or never.</summary>
    private const int Untouched = 256;

    /// <summary>Names of checkpoints in a window.</summary>
    private const int Names = 3;

    private static readonly TimeSpan LifeMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LifeMax = TimeSpan.FromSeconds(5);

    private int _number;

    public static IEnumerable<PlannedCall> ReadAll(int window) =>
        Enumerable.Range(0, Groups.Length).SelectMany(group => SectionsOf(window, group)).Select(section => new PlannedCall(OperationKind.Read, [new Part(section, 0, [], Slots * SlotBytes)]))
            .Append(OfLarge(window, OperationKind.Read, []))
            .Append(OfSteady(window, OperationKind.Read, []));

    /// <summary>Those too that nobody reads.</summary>
    public static IEnumerable<string> SectionsOf(int window) =>
        ReadAll(window).Concat(Enumerable.Range(0, Untouched).Select(i => OfUntouched(window, i, OperationKind.Read, []))).Select(read => read.Parts[0].Section);

    public static IEnumerable<PlannedCall> CreateAll(int window) =>
        ReadAll(window).Select((read, i) => read with { Kind = OperationKind.Create, Parts = [new Part(read.Parts[0].Section, 0, DataOf(0, i))] });

    public static IEnumerable<PlannedCall> DeleteAll(int window) =>
        SectionsOf(window).Select(section => new PlannedCall(OperationKind.Delete, [new Part(section, 0, [])]));

    public PlannedCall Next(DateTimeOffset now)
    {
        if (onlyReads)
            return OfSteady(window, OperationKind.Read, []);
        switch (random.Next(50))
        {
            case 0:
                return NextOfName();
            case 1:
                return NextOfLarge();
            case 2 or 3:
                return OfSteady(window, OperationKind.Overwrite, NewData());
            case 4 or 5:
                return OfUntouched(window, random.Next(Untouched), OperationKind.Create, NewData());
        }

        var sections = SectionsOf(window, random.Next(Groups.Length)).ToList();
        var section = sections[random.Next(sections.Count)];
        return random.Next(100) switch
        {
            < 16 => new PlannedCall(OperationKind.Create, [new Part(section, 0, NewData())], random.Next(8) == 0 ? now + LifeMin + (random.NextDouble() * (LifeMax - LifeMin)) : null),
            < 22 => new PlannedCall(OperationKind.Delete, [new Part(section, 0, [])]),
            < 32 => new PlannedCall(OperationKind.Overwrite, [new Part(section, 0, NewData())]),
            < 42 => new PlannedCall(OperationKind.Write, [new Part(section, SlotBytes * random.Next(Slots), NewData())]),
            < 50 => new PlannedCall(OperationKind.Write, [.. sections.Select(each => new Part(each, SlotBytes * random.Next(Slots), NewData()))]),
            < 80 => new PlannedCall(OperationKind.Read, [new Part(section, 0, [], SlotBytes * (1 + random.Next(Slots)))]),
            _ => new PlannedCall(OperationKind.Read, [.. sections.Select(each => new Part(each, 0, [], SlotBytes * Slots))]),
        };
    }

    private PlannedCall NextOfName()
    {
        var kind = random.Next(4) switch { 0 => OperationKind.Unlink, 1 => OperationKind.Open, _ => OperationKind.OpenOrCreate };
        return new PlannedCall(kind, [new Part(string.Create(CultureInfo.InvariantCulture, $"safCkpt=r{window}-{random.Next(Names)}"), 0, [])]);
    }

    private PlannedCall NextOfLarge() => random.Next(10) switch
    {
        0 => OfLarge(window, OperationKind.Delete, []),
        < 3 => OfLarge(window, OperationKind.Create, NewData()),
        < 6 => OfLarge(window, OperationKind.Overwrite, NewData()),
        _ => OfLarge(window, OperationKind.Read, []),
    };

    /// <summary>A section that is always there: a host shows it to the programs of its machine, which read it without asking.</summary>
    private static PlannedCall OfSteady(int window, OperationKind kind, byte[] data) =>
        new(kind, [new Part(string.Create(CultureInfo.InvariantCulture, $"r{window}.steady"), 0, data, SlotBytes)]);

    private static PlannedCall OfUntouched(int window, int number, OperationKind kind, byte[] data) =>
        new(kind, [new Part(string.Create(CultureInfo.InvariantCulture, $"r{window}.untouched.{number}"), 0, data, SlotBytes)]);

    private static PlannedCall OfLarge(int window, OperationKind kind, byte[] data) =>
        new(kind, [new Part(string.Create(CultureInfo.InvariantCulture, $"r{window}.large"), 0, data, LargeSection.Bytes)]) { IsLarge = true };

    private static IEnumerable<string> SectionsOf(int window, int group) =>
        Enumerable.Range(0, Groups[group]).Select(section => string.Create(CultureInfo.InvariantCulture, $"r{window}.{group}.{section}"));

    private byte[] NewData() => DataOf(client + 1, ++_number);

    private static byte[] DataOf(int writer, int number)
    {
        var data = new byte[SlotBytes];
        BinaryPrimitives.WriteInt32BigEndian(data, writer);
        BinaryPrimitives.WriteInt32BigEndian(data.AsSpan(4), number);
        return data;
    }
}
