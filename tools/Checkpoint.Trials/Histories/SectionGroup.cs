namespace Checkpoint.Trials.Histories;

/// <summary>Sections that calls join, and those calls. What happens in one group says nothing about another, so each is checked alone.</summary>
internal sealed record SectionGroup(IReadOnlyList<string> Sections, IReadOnlyList<Operation> Operations)
{
    public static IReadOnlyList<SectionGroup> Of(IEnumerable<Operation> history)
    {
        var telling = history.Where(operation => !TellsNothing(operation)).ToList();
        var roots = new Dictionary<string, string>();
        foreach (var operation in telling)
            foreach (var part in operation.Parts)
                roots[RootOf(roots, part.Section)] = RootOf(roots, operation.Parts[0].Section);
        return [.. telling
            .GroupBy(operation => RootOf(roots, operation.Parts[0].Section))
            .Select(group => new SectionGroup(
                [.. group.SelectMany(operation => operation.Parts).Select(part => part.Section).Distinct()],
                [.. group.Concat(group.Where(operation => operation is { Expiry: not null, IsObservation: false }).Select(EndOf)).OrderBy(operation => operation.Call)]))];
    }

    private static bool TellsNothing(Operation operation) =>
        operation.Parts.Count == 0 || operation.Outcome == Outcome.Refused || (operation.Outcome == Outcome.Unknown && operation.Kind is OperationKind.Read or OperationKind.Open);

    private static string RootOf(Dictionary<string, string> roots, string section)
    {
        while (roots.TryGetValue(section, out var up) && up != section)
            section = up;
        return section;
    }

    /// <summary>A section that may have been created after its time ends at an unknown time.</summary>
    private static Operation EndOf(Operation create)
    {
        var (earliest, latest) = create.Expiry!.Value;
        var end = new Operation("service", OperationKind.Expire, [new Part(create.Parts[0].Section, 0, [])], earliest, latest, Outcome.Ok) { Created = create };
        return create.Outcome == Outcome.Ok && create.Return < earliest ? end : end.AsUnknown();
    }
}
