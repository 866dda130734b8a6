using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Views;

/// <summary>
/// A seed is written as its status, then any of: member, known, yielded, outranks, and the number of consecutive probes with that result.
/// </summary>
public sealed class SeedRulesTests
{
    [Theory(DisplayName = "A starting host goes on, waits or is refused by what it finds at its seeds")]
    [InlineData("", "goes on")]
    [InlineData("Absent, Same", "goes on")]
    [InlineData("Pending, Absent", "waits")]
    [InlineData("Silent 9", "waits")]
    [InlineData("Silent known", "goes on")]
    [InlineData("Ahead member", "waits")]
    [InlineData("Ahead member, Same member", "goes on")]
    [InlineData("Refuses 2", "waits")]
    [InlineData("Refuses 3", "is refused")]
    [InlineData("Refuses 3 known, Absent", "is refused")]
    [InlineData("Refuses 9, Same", "waits")]
    [InlineData("Refuses 9, Pending", "waits")]
    [InlineData("Refuses 3, Foreign 3, Same", "is refused")]
    [InlineData("Refuses 9, Refuses 9, Same member", "goes on")]
    [InlineData("Foreign 1 member", "waits")]
    [InlineData("Foreign 3 member, Same", "is refused")]
    [InlineData("Differs member, Same", "is refused")]
    [InlineData("Differs 3", "is refused")]
    [InlineData("Differs 9, Same", "waits")]
    [InlineData("Differs 9, Same member", "goes on")]
    [InlineData("Closes 9", "waits")]
    [InlineData("Closes 9 known", "goes on")]
    public void Start(string seeds, string expected) => Assert.Equal(
        expected, SeedRules.Refusal(Seeds(seeds)) is not null ? "is refused" : SeedRules.Awaited(Seeds(seeds)) is not null ? "waits" : "goes on");

    [Theory(DisplayName = "A serving host gives way to a second cluster at its first seed, and not to a host that only starts there")]
    [InlineData("Foreign 9", false, false)]
    [InlineData("Foreign 2 member outranks", false, false)]
    [InlineData("Foreign 3 member outranks", false, true)]
    [InlineData("Foreign 3 member outranks yielded", true, true)]
    [InlineData("Foreign 3 member", false, false)]
    [InlineData("Foreign 6 member", false, true)]
    [InlineData("Foreign 9 member yielded", true, false)]
    [InlineData("Refuses 5", false, false)]
    [InlineData("Refuses 6", false, true)]
    [InlineData("Refuses 6 known", false, false)]
    [InlineData("Refuses 90 known", false, true)]
    [InlineData("Closes 6", false, true)]
    [InlineData("Closes 99 known", false, false)]
    [InlineData("Refuses 9, Same member", false, false)]
    [InlineData("Silent 9", false, false)]
    [InlineData("Silent", true, true)]
    [InlineData("Absent", true, false)]
    public void Serving(string seeds, bool hasYielded, bool yields)
    {
        var reports = Seeds(seeds);
        HostId[] hosts = [new("self:1", 1), .. reports.Where(seed => seed.Status == SeedStatus.Same).Select(seed => new HostId(seed.Address, 1))];
        var view = new View(1, [.. hosts], [.. hosts.Select(_ => 1L)], [], [], hosts[0]);

        Assert.Equal(yields, SeedRules.Rival(reports, view, hasYielded ? reports[0] : null) is not null);
    }

    private static SeedReport[] Seeds(string text) => [.. text.Split(", ", StringSplitOptions.RemoveEmptyEntries).Select(seed => seed.Split(' '))
        .Select((words, index) => new SeedReport($"seed:{index}", Enum.Parse<SeedStatus>(words[0]), "why")
        {
            Times = words.Where(word => char.IsAsciiDigit(word[0])).Select(int.Parse).FirstOrDefault(1),
            IsMember = words.Contains("member"),
            IsKnown = words.Contains("known"),
            HasYielded = words.Contains("yielded"),
            Outranks = words.Contains("outranks"),
        })];
}
