namespace Checkpoint.Trials.Histories;

/// <summary>The model: what a group's sections can be, each such state known by a number, and what a call makes of it.</summary>
internal sealed class SectionStates(IReadOnlyList<string> sections)
{
    /// <summary>No section exists.</summary>
    public const int Initial = 0;

    /// <summary>The call cannot have had its outcome in this state.</summary>
    public const int Impossible = -1;

    private readonly Dictionary<string, int> _places = sections.Index().ToDictionary(section => section.Item, section => section.Index);
    private readonly List<Content?[]> _states = [new Content?[sections.Count]];
    private readonly Dictionary<Content?[], int> _numbers = new(new SameContents()) { [new Content?[sections.Count]] = Initial };

    public int Step(int state, Operation operation)
    {
        var before = _states[state];
        return operation.Outcome switch
        {
            Outcome.Exists => before[PlaceOf(operation.Parts[0])] is not null ? state : Impossible,
            Outcome.Missing => operation.Parts.Any(part => before[PlaceOf(part)] is null) ? state : Impossible,
            _ when operation.Kind == OperationKind.Read => operation.Parts.All(part => IsIn(part, before[PlaceOf(part)])) ? state : Impossible,
            _ when operation.Kind is OperationKind.Open or OperationKind.OpenOrCreate => Named(state, operation),
            _ when operation.Kind == OperationKind.Expire => ReferenceEquals(before[PlaceOf(operation.Parts[0])]?.Life, operation.Created) ? Changed(before, operation) : state,
            _ when operation.Parts.All(part => before[PlaceOf(part)] is null == (operation.Kind == OperationKind.Create)) => Changed(before, operation),
            Outcome.Unknown => state, // It was refused, and nobody heard of it.
            _ => Impossible,
        };
    }

    /// <summary>What was created without an answer, or by a client that is not told its id, may be anything until somebody is told.</summary>
    private int Named(int state, Operation operation)
    {
        var told = operation.Parts[0].Data;
        return _states[state][PlaceOf(operation.Parts[0])]?.Data switch
        {
            null when operation.Kind == OperationKind.Open => operation.Outcome == Outcome.Unknown ? state : Impossible,
            null => Changed(_states[state], operation),
            [] when operation.Kind == OperationKind.OpenOrCreate && told.Length > 0 => Changed(_states[state], operation),
            var found => found.Length == 0 || told.Length == 0 || found.AsSpan().SequenceEqual(told) ? state : Impossible,
        };
    }

    private int PlaceOf(Part part) => _places[part.Section];

    private int Changed(Content?[] before, Operation operation)
    {
        var after = (Content?[])before.Clone();
        foreach (var part in operation.Parts)
        {
            var place = PlaceOf(part);
            after[place] = operation.Kind switch
            {
                OperationKind.Create or OperationKind.OpenOrCreate => new Content(part.Data, operation.Expiry is null ? null : operation),
                OperationKind.Overwrite => after[place]! with { Data = part.Data },
                OperationKind.Write => after[place]! with { Data = Written(after[place]!.Data, part) },
                _ => null,
            };
        }

        if (!_numbers.TryGetValue(after, out var number))
        {
            _numbers[after] = number = _states.Count;
            _states.Add(after);
        }

        return number;
    }

    /// <summary>A section grows as needed, a gap is filled with zeros; nothing written changes nothing.</summary>
    private static byte[] Written(byte[] data, Part part)
    {
        if (part.Data.Length == 0)
            return data;
        var written = new byte[Math.Max(data.Length, part.Offset + part.Data.Length)];
        data.CopyTo(written, 0);
        part.Data.CopyTo(written, part.Offset);
        return written;
    }

    private static bool IsIn(Part read, Content? section) =>
        section is not null && read.Offset <= section.Data.Length
        && section.Data.AsSpan(read.Offset, Math.Min(read.Size, section.Data.Length - read.Offset)).SequenceEqual(read.Data);

    /// <param name="Life">The call that created a section that expires.</param>
    private sealed record Content(byte[] Data, Operation? Life)
    {
        public bool Equals(Content? other) => other is not null && ReferenceEquals(Life, other.Life) && Data.AsSpan().SequenceEqual(other.Data);

        public override int GetHashCode()
        {
            var hash = default(HashCode);
            hash.AddBytes(Data);
            return hash.ToHashCode();
        }
    }

    private sealed class SameContents : IEqualityComparer<Content?[]>
    {
        public bool Equals(Content?[]? one, Content?[]? other) => one.AsSpan().SequenceEqual(other);

        public int GetHashCode(Content?[] contents)
        {
            var hash = default(HashCode);
            foreach (var content in contents)
                hash.Add(content);
            return hash.ToHashCode();
        }
    }
}
