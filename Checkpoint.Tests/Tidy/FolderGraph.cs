using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Checkpoint.Tests.Tidy;

/// <summary>Which folder of one project names a type of which other folder, as the compiler resolves the names. Comments do not count.</summary>
internal sealed class FolderGraph
{
    private static readonly MetadataReference CoreLibrary = MetadataReference.CreateFromFile(typeof(object).Assembly.Location);

    private readonly ILookup<string, Reference> _references;

    public FolderGraph(IEnumerable<(string Path, string Text)> sources)
    {
        var trees = sources.Select(source => CSharpSyntaxTree.ParseText(source.Text, path: source.Path)).ToList();
        var compilation = CSharpCompilation.Create("project", trees, [CoreLibrary]);
        var declaredIn = trees
            .SelectMany(tree => tree.GetRoot().DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax))
            .SelectMany(NamesDeclaredBy, (node, name) => (Name: name, Folder: FolderOf(node.SyntaxTree)))
            .ToLookup(declared => declared.Name, declared => declared.Folder);
        _references = trees
            .SelectMany(tree => ReferencesOf(compilation.GetSemanticModel(tree), declaredIn))
            .Distinct()
            .ToLookup(reference => reference.From);
    }

    /// <summary>Each largest set of folders that all reach one another.</summary>
    public IEnumerable<string[]> Circles()
    {
        var reach = _references.ToDictionary(folder => folder.Key, folder => ReachedFrom(folder.Key));
        return reach
            .Select(folder => folder.Value.Where(other => reach.GetValueOrDefault(other)?.Contains(folder.Key) == true))
            .Select(circle => circle.Order(StringComparer.Ordinal).ToArray())
            .Where(circle => circle.Length > 0)
            .DistinctBy(circle => circle[0]);
    }

    public IEnumerable<Reference> Within(string[] folders) =>
        folders.SelectMany(folder => _references[folder]).Where(reference => folders.Contains(reference.To));

    private HashSet<string> ReachedFrom(string start)
    {
        HashSet<string> reached = [];
        var next = new Stack<string>([start]);
        while (next.TryPop(out var folder))
        {
            foreach (var reference in _references[folder].Where(reference => reached.Add(reference.To)))
                next.Push(reference.To);
        }

        return reached;
    }

    private static IEnumerable<string> NamesDeclaredBy(SyntaxNode node) => node switch
    {
        BaseTypeDeclarationSyntax type => [type.Identifier.Text],
        DelegateDeclarationSyntax type => [type.Identifier.Text],
        _ => [],
    };

    private static IEnumerable<Reference> ReferencesOf(SemanticModel model, ILookup<string, string> declaredIn)
    {
        var from = FolderOf(model.SyntaxTree);
        return model.SyntaxTree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
            .Where(name => declaredIn[name.Identifier.Text].Any(folder => folder != from)) // Resolving a name is the expensive part.
            .Select(name => model.GetSymbolInfo(name))
            .Select(found => found.Symbol ?? found.CandidateSymbols.FirstOrDefault())
            .OfType<INamedTypeSymbol>()
            .SelectMany(type => type.DeclaringSyntaxReferences, (type, declaration) =>
                new Reference(from, FolderOf(declaration.SyntaxTree), Path.GetFileName(model.SyntaxTree.FilePath), type.Name))
            .Where(reference => reference.To != from);
    }

    private static string FolderOf(SyntaxTree tree) => Path.GetDirectoryName(tree.FilePath)!;

    /// <summary>A file in the folder <paramref name="From"/> names a type that is declared in the folder <paramref name="To"/>.</summary>
    public sealed record Reference(string From, string To, string File, string Type);
}
