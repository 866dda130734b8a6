namespace Checkpoint.Trials.Histories;

/// <summary>Calls as lines that a person reads.</summary>
public static class HistoryText
{
    private const int BytesShown = 32;

    public static IEnumerable<string> Lines(IReadOnlyList<Operation> calls)
    {
        var start = calls.Min(operation => operation.Call);
        return calls.OrderBy(operation => operation.Call).Select(operation =>
            $"{Time(operation.Call - start)} to {(operation.Return == long.MaxValue ? "?" : Time(operation.Return - start)),-13} {operation.Client,-10} "
            + $"{operation.Kind.ToString().ToLowerInvariant()} {string.Join(", ", operation.Parts.Select(part => Text(operation, part)))}"
            + $"{(operation.Expiry is { } expiry ? $" expires {Time(expiry.Earliest - start)} to {Time(expiry.Latest - start)}" : "")}: {Text(operation.Outcome)}");
    }

    private static string Time(long nanoseconds) => string.Create(CultureInfo.InvariantCulture, $"{nanoseconds / 1e6:0.000} ms");

    private static string Text(Operation operation, Part part)
    {
        var at = operation.Kind is OperationKind.Write or OperationKind.Read ? string.Create(CultureInfo.InvariantCulture, $" at {part.Offset}") : "";
        var data = Convert.ToHexStringLower(part.Data.AsSpan(0, Math.Min(part.Data.Length, BytesShown)));
        return $"{part.Section}{at}{(data.Length > 0 ? " " : "")}{data}{(part.Data.Length > BytesShown ? "..." : "")}";
    }

    private static string Text(Outcome outcome) => outcome switch
    {
        Outcome.Ok => "OK",
        Outcome.Exists => "EXIST",
        Outcome.Missing => "NOT_EXIST",
        Outcome.Refused => "refused",
        _ => "TIMEOUT",
    };
}
