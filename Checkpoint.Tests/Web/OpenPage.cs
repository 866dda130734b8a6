using System.Collections.Concurrent;
using Checkpoint.Tests.Caching;
using Checkpoint.Tests.Processes;
using Microsoft.Playwright;

namespace Checkpoint.Tests.Host.Http;

/// <summary>A browser with the live page in one tab. An error of the page's script fails the test.</summary>
internal sealed class OpenPage(IPlaywright playwright, IBrowser browser, IPage page) : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _errors = [];

    public IPage Page => page;

    public static string Secret => File.ReadAllText(TestSecret.File).Trim();

    /// <param name="chromium">A program that starts the browser elsewhere.</param>
    public static async Task<OpenPage> AtAsync(string address, string? chromium = null)
    {
        var playwright = await Playwright.CreateAsync();
        var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = chromium ?? SessionServerSpecs.Chromium() });
        var page = await browser.NewPageAsync();
        var open = new OpenPage(playwright, browser, page);
        page.SetDefaultTimeout((float)HostUnderTest.Patience.TotalMilliseconds);
        page.PageError += (_, error) => open._errors.Enqueue(error);
        await page.GotoAsync(address);
        return open;
    }

    public Task ShowsAsync(string selector, string text) => ClusterPageSpecs.ShowsAsync(page, selector, text);

    public Task ChooseAsync(string name) => page.ClickAsync($"#browser td button:text-is('{name}')");

    public async Task UnlockAsync(string text)
    {
        await page.FillAsync("#secret", text);
        await page.PressAsync("#secret", "Enter");
        await page.Locator("#browser").WaitForAsync();
    }

    /// <summary>From now on it records the texts of these elements at each change of the page, so that no short state is missed.</summary>
    public Task RecordAsync(params string[] selectors) => page.EvaluateAsync(
        """
        selectors => {
          window.recorded = [];
          const record = () => recorded.push(selectors.map(selector => document.querySelector(selector)?.textContent ?? ""));
          new MutationObserver(record).observe(document.body, { subtree: true, childList: true, characterData: true });
        }
        """,
        selectors);

    public Task<string[][]> RecordedAsync() => page.EvaluateAsync<string[][]>("recorded");

    public async Task KeepPictureAsync(string name)
    {
        if (RunningTests.LogDirectory is { } logs)
            await page.ScreenshotAsync(new() { Path = Path.Combine(logs, $"page-{name}.png") });
    }

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        playwright.Dispose();
        Assert.Empty(_errors);
    }
}
