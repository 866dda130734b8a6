using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Checkpoint.Tests.Tidy;

/// <summary>One Markdown page, as a code host renders it.</summary>
internal sealed class ManualPage(string file, string text)
{
    private static readonly MarkdownPipeline Pipeline =
        new MarkdownPipelineBuilder().UsePipeTables().UseAutoIdentifiers(AutoIdentifierOptions.GitHub).Build();

    private readonly MarkdownDocument _document = Markdown.Parse(text, Pipeline);

    public string File => file;

    public IEnumerable<string> CodeSpans => _document.Descendants<CodeInline>().Select(code => code.Content).Distinct();

    /// <summary>The links into the repository, each with its file's path below the root, and its anchor or an empty string.</summary>
    public IEnumerable<(string File, string Anchor)> Links => _document.Descendants<LinkInline>()
        .Select(link => link.Url!)
        .Where(url => !url.Contains("://", StringComparison.Ordinal))
        .Select(url => url.Split('#', 2))
        .Select(parts => (parts[0] is "" ? file : Resolve(parts[0]), parts.ElementAtOrDefault(1) ?? ""));

    public bool HasAnchor(string anchor) => _document.Descendants<HeadingBlock>().Any(heading => heading.GetAttributes().Id == anchor);

    private string Resolve(string path) =>
        Path.GetRelativePath(Repository.Root, Path.Combine(Repository.Root, Path.GetDirectoryName(file)!, path)).TrimEnd('/');
}
