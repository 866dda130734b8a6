using Checkpoint.Host.Http;

namespace Checkpoint.Tests.Host.Http;

public sealed class NameSearchTests
{
    private static readonly string[] Names = ["user:2", "a user:1", "user:1", "s", "as", "2*3", @"App\x5cJobs"];

    [Theory(DisplayName = "A filter finds the names that contain it or match it, and the exact one first")]
    [InlineData("s", @"s|App\x5cJobs|a user:1|as|user:1|user:2")]
    [InlineData("user:*", "user:1|user:2")]
    [InlineData("*:1", "a user:1|user:1")]
    [InlineData("?s", "as")]
    [InlineData("2*", "2*3")]
    [InlineData(@"*\x5cJobs", @"App\x5cJobs")]
    [InlineData("USER*", "")]
    public void Filters(string filter, string found) =>
        Assert.Equal(found, string.Join('|', new NameSearch(filter, 0).Find(Names, name => name).Rows));

    [Theory(DisplayName = "The pages have each name once, and an index behind the end gives the last page")]
    [InlineData(0, 0, 100)]
    [InlineData(100, 100, 100)]
    [InlineData(200, 200, 50)]
    [InlineData(300, 200, 50)]
    [InlineData(long.MaxValue, 200, 50)]
    public void Pages(long asked, int first, int length)
    {
        var page = new NameSearch("", asked).Find(Enumerable.Range(0, 250).Reverse(), number => $"{number:000}");

        Assert.Equal((250, first), (page.Count, page.First));
        Assert.Equal(Enumerable.Range(first, length), page.Rows);
    }
}
