using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Content;

public sealed class SectionScanTests
{
    [Theory(DisplayName = "A scan lists each section once, in a number of steps that the size of their data does not decide")]
    [InlineData(200)]
    [InlineData(64 * 1024)]
    public void Steps(int bytes)
    {
        var driver = new TableDriver(TableDriver.Attributes(maxSections: 500));
        var ids = Enumerable.Range(0, 500).Select(number => new SectionId($"s{number}")).ToList();
        foreach (var id in ids)
            driver.Do(new ContentOp.CreateSection(id, AisTime.End, TableDriver.Bytes(bytes)));

        List<ScanPage> pages = [ScanPage.Read(SectionScan.Step(driver.Table, 0))];
        while (pages[^1].Next != 0)
            pages.Add(ScanPage.Read(SectionScan.Step(driver.Table, pages[^1].Next)));

        Assert.Equivalent(ids.Select(id => $"{id}"), pages.SelectMany(page => page.Sections).Select(found => $"{found.Id}"), strict: true);
        Assert.InRange(pages.Count, 2, 10);
    }
}
