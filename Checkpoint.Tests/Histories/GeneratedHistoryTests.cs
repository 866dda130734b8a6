using Checkpoint.Trials.Histories;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Histories;

/// <summary>The search against one that tries every order, and against histories that are right by the way they are made.</summary>
public sealed class GeneratedHistoryTests(ITestOutputHelper output)
{
    private const int CallsMax = 6;
    private const int TimesMax = 12;

    [Fact(DisplayName = "5,000 small histories of any outcomes are judged as by trying every order")]
    public void Against_every_order()
    {
        var random = new Random(20_261_218);
        var violated = 0;
        for (var i = 0; i < 5_000; i++)
        {
            var history = Enumerable.Range(0, 1 + random.Next(CallsMax - 1)).Select(call => AnyCall(random, call)).ToList();
            history.AddRange(HistoryNotation.Read("x 0-0 create s=00; x 0-0 create t=01"));
            var isExplained = IsExplained(history, new ReferenceSections());

            Assert.True(
                HistoryChecker.Check(history).Answer == (isExplained ? Answer.Linearizable : Answer.Violated),
                $"{(isExplained ? "explained" : "wrong")}, history {i}:\n{string.Join('\n', HistoryText.Lines(history))}");
            violated += isExplained ? 0 : 1;
        }

        output.WriteLine($"{violated} of 5,000 had no explanation");
        Assert.InRange(violated, 1_000, 4_000);
    }

    [Fact(DisplayName = "100,000 calls of 16 clients that are right are found right, in few tries")]
    [Trait("Category", "Long")]
    public void Long_history()
    {
        string[][] groups = [.. Enumerable.Range(0, 12).Select(group => Enumerable.Range(0, 1 + (group % 3)).Select(section => $"s{group}.{section}").ToArray())];
        var history = SimulatedHistory.Of(new Random(3), clients: 16, groups, calls: 100_000);

        Assert.Equal(Answer.Linearizable, HistoryChecker.Check(history, triesMax: 1_000_000).Answer);
    }

    private static Operation AnyCall(Random random, int number)
    {
        var kind = (OperationKind)random.Next((int)OperationKind.Read + 1);
        string[] sections = random.Next(3) == 0 && kind is OperationKind.Write or OperationKind.Read ? ["s", "t"] : [random.Next(3) == 0 ? "t" : "s"];
        var outcome = random.Next(10) switch
        {
            0 => Outcome.Refused,
            1 or 2 => Outcome.Unknown,
            3 => kind == OperationKind.Create ? Outcome.Exists : Outcome.Missing,
            _ => Outcome.Ok,
        };
        var call = random.Next(TimesMax);
        return new Operation(
            $"c{number}",
            kind,
            [.. sections.Select(section => new Part(section, kind == OperationKind.Write ? random.Next(2) : 0, Data(random, kind)))],
            call,
            outcome == Outcome.Unknown ? long.MaxValue : call + random.Next(TimesMax / 2),
            outcome);
    }

    /// <summary>Few values, so that many outcomes fit.</summary>
    private static byte[] Data(Random random, OperationKind kind) =>
        kind == OperationKind.Delete ? [] : [.. Enumerable.Range(0, random.Next(4) == 0 ? 2 : 1).Select(_ => (byte)random.Next(2))];

    /// <summary>Whether what is left can be done in some order from here on.</summary>
    private static bool IsExplained(List<Operation> left, ReferenceSections sections)
    {
        if (left.All(operation => operation.Outcome is Outcome.Unknown or Outcome.Refused))
            return true;
        return left.Where(next => next.Outcome != Outcome.Refused && left.All(other => other.Outcome == Outcome.Refused || other.Return >= next.Call)).Any(next =>
        {
            var after = new ReferenceSections(sections);
            var (outcome, parts) = after.Do(next.Kind, next.Parts);
            var isAsSeen = next.Outcome == Outcome.Unknown
                || (outcome == next.Outcome && parts.Zip(next.Parts, (done, seen) => done.Data.AsSpan().SequenceEqual(seen.Data)).All(isSame => isSame));
            return isAsSeen && IsExplained([.. left.Where(other => other != next)], after);
        });
    }
}
