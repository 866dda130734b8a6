using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Checkpoint.Host.Http;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Metrics;

namespace Checkpoint.Tests.Host.Http;

/// <summary>What can be said of the page without a browser.</summary>
public sealed partial class LivePageTests
{
    private static readonly HttpAnswer Page = new HostPages(new HostState(TimeProvider.System), new ContentGuard(Processes.TestSecret.File)).Answer(new HttpRequest("GET", "/"));

    [Fact(DisplayName = "A host has its live page at /, before it has joined too")]
    public void Is_served()
    {
        Assert.Equal((200, "text/html; charset=utf-8"), (Page.Code, Page.ContentType));
        Assert.StartsWith("<!doctype html>\n", Page.Body, StringComparison.Ordinal);
        Assert.EndsWith("</html>\n", Page.Body, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A browser is told to run the page's own script and style, to load nothing else, and to show the page in no other")]
    public void Policy()
    {
        var head = Encoding.ASCII.GetString(Page.Encode(withBody: false));

        Assert.Contains(
            $"\r\nContent-Security-Policy: default-src 'none'; script-src {HashOf(Script())}; style-src {HashOf(Style())}; img-src data:; connect-src 'self' http:; "
                + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'\r\n",
            head,
            StringComparison.Ordinal);
        Assert.Contains("\r\nX-Content-Type-Options: nosniff\r\n", head, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Nothing in the page needs what its policy forbids: no second script or style, no attribute with either, nothing from elsewhere")]
    public void Needs_nothing_else() => Assert.Empty(Forbidden().Matches(Page.Body).Select(match => match.Value));

    [Fact(DisplayName = "Every metric that the script asks for exists")]
    public void Metrics()
    {
        var asked = Metric().Matches(Script().Groups[1].Value).Select(match => match.Groups[1].Value).Distinct().ToList();

        Assert.Contains("checkpoint_call_seconds", asked);
        Assert.Empty(asked.Except(HostMetrics.All.Select(metric => metric.Name)));
    }

    [Fact(DisplayName = "Every element that the script looks up by its id is in the page")]
    public void Elements()
    {
        var ids = Id().Matches(Page.Body).Select(match => match.Groups[1].Value).ToList();

        Assert.Equal(ids.Distinct(), ids);
        Assert.Empty(LookUp().Matches(Page.Body).Select(match => match.Groups[1].Value).Except(ids));
    }

    private static Match Script() => Assert.Single(ScriptElement().Matches(Page.Body));

    private static Match Style() => Assert.Single(StyleElement().Matches(Page.Body));

    private static string HashOf(Match element) => $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(element.Groups[1].Value)))}'";

    [GeneratedRegex("<script[^>]*>(.*?)</script>", RegexOptions.Singleline)]
    private static partial Regex ScriptElement();

    [GeneratedRegex("<style[^>]*>(.*?)</style>", RegexOptions.Singleline)]
    private static partial Regex StyleElement();

    /// <summary>The name of SVG is an address that nobody asks.</summary>
    [GeneratedRegex("""<[^>]* (style|on[a-z]+)=|@import|url\(|(src|href)="(?!/|data:)[^"]*"|https?://(?!www\.w3\.org/2000/svg)""")]
    private static partial Regex Forbidden();

    [GeneratedRegex("\"((?:checkpoint|process)_[a-z_]+?)(?:_count|_bucket|_sum)?\"")]
    private static partial Regex Metric();

    [GeneratedRegex(" id=\"([a-z0-9-]+)\"")]
    private static partial Regex Id();

    [GeneratedRegex("""\$\("([a-z0-9-]+)"\)""")]
    private static partial Regex LookUp();
}
