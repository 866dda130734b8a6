using System.Security.Cryptography;
using System.Text;

namespace Checkpoint.Host.Http;

/// <summary>
/// The live page, for people: the files of Page/ as one answer, with style and script inside. It asks the cluster's hosts and nobody else. Its policy lets a
/// browser run that script only, so that nothing which reaches the page by a name or a label could do more than be read.
/// </summary>
public static class LivePage
{
    /// <summary>The last one starts the page.</summary>
    private static readonly string[] Scripts =
    [
        "readings.js", "plots.js", "figures.js", "cluster.js", "summaries.js", "overview.js", "redis.js",
        "lock.js", "choice.js", "content.js", "rhythm.js",
    ];

    /// <summary>Made when somebody asks for it.</summary>
    private static readonly Lazy<HttpAnswer> Made = new(() => Of(Text("page.html")
        .Replace("<style>", $"<style>\n{Text("page.css")}", StringComparison.Ordinal)
        .Replace("<script>", $"<script>\n{string.Join('\n', Scripts.Select(Text))}", StringComparison.Ordinal)));

    public static HttpAnswer Answer => Made.Value;

    private static HttpAnswer Of(string page) => new(
        200,
        page,
        "text/html; charset=utf-8",
        $"default-src 'none'; script-src {HashOf(page, "script")}; style-src {HashOf(page, "style")}; img-src data:; connect-src 'self' http:; " // Hosts join while it is open.
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'");

    private static string HashOf(string page, string element)
    {
        var start = page.IndexOf($"<{element}>", StringComparison.Ordinal) + element.Length + 2;
        var content = page[start..page.IndexOf($"</{element}>", start, StringComparison.Ordinal)];
        return $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(content)))}'";
    }

    private static string Text(string file)
    {
        using var stream = typeof(LivePage).Assembly.GetManifestResourceStream($"Page/{file}")
            ?? throw new InvalidOperationException($"{file} is not in the assembly");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
