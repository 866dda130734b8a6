using System.Globalization;
using System.Text;
using static Checkpoint.Protocol.HoconNode;

namespace Checkpoint.Protocol;

/// <summary>Resolves substitutions, and writes the result with every key and value in quotes.</summary>
/// <param name="defaults">The value of a path that the text does not set. The environment is asked after it.</param>
internal sealed class HoconResolver(Block root, Func<string[], HoconNode?> defaults, Func<string, string?> environment)
{
    /// <summary>A few lines of substitutions can double a value again and again.</summary>
    private const int SizeMax = 4 << 20;

    private readonly Dictionary<HoconNode, HoconNode?> _resolved = [];
    private readonly HashSet<HoconNode> _resolving = [];
    private readonly HashSet<HoconNode> _writing = [];
    private readonly HashSet<string> _referenced = [];
    private readonly StringBuilder _output = new();
    private long _size;

    /// <summary>The value that the caller will lay over that of the text; null if there is none.</summary>
    public Func<string[], HoconNode?> Overrides { get; init; } = _ => null;

    /// <summary>The value of a path, for the resolver of another text; null when there is none.</summary>
    public HoconNode? Find(string[] path)
    {
        HoconNode? node = root;
        foreach (var name in path)
        {
            node = (Resolve(node) as Block)?.Fields.GetValueOrDefault(name);
            while (node is Override both && _resolving.Contains(both)) // A key that refers to itself means its earlier value.
                node = both.Older;
            if (node is null || _resolving.Contains(node))
                return null;
        }

        return Resolve(node);
    }

    /// <param name="isOwn">Whether the caller knows a top-level key. Unknown keys are omitted if substitutions use them.</param>
    public string Write(Func<string, bool> isOwn)
    {
        Write(root, ""); // Finds every substitution, and every error.
        _output.Clear();
        foreach (var (name, value) in root.Fields.Where(field => isOwn(field.Key) || !_referenced.Contains(field.Key)))
            WriteField(name, value, name);
        return _output.ToString();
    }

    /// <summary>As <c>seed-nodes.0</c> and <c>seed-nodes.1</c>, which the specification reads as a list.</summary>
    private static List? AsList(Block block) =>
        !block.Fields.IsEmpty && block.Fields.Keys.All(key => key.Length is > 0 and < 10 && key.All(char.IsAsciiDigit))
            ? new List([.. block.Fields.OrderBy(field => int.Parse(field.Key, CultureInfo.InvariantCulture)).Select(field => field.Value)])
            : null;

    /// <returns>
    /// A scalar, a list or a block, whose children may be unresolved; null for an optional substitution that has no value.
    /// </returns>
    private HoconNode? Resolve(HoconNode? node)
    {
        if (node is null or Scalar or List or Block)
            return node;
        if (_resolved.TryGetValue(node, out var known))
            return known;
        if (!_resolving.Add(node) || _resolving.Count > 4 * DepthMax)
            throw new HoconException($"substitutions refer to each other in a circle, or in a chain longer than {DepthMax}");
        var value = node switch
        {
            Substitution substitution => Substitute(substitution),
            Concatenation concatenation => Join(concatenation),
            _ => Choose((Override)node),
        };
        _resolving.Remove(node);
        return _resolved[node] = value;
    }

    private HoconNode? Choose(Override both) => Resolve(both.Newer) switch
    {
        null => Resolve(both.Older),
        Block newer => Merge(Resolve(both.Older), newer),
        var newer => newer,
    };

    private HoconNode? Substitute(Substitution substitution)
    {
        var name = string.Join('.', substitution.Path);
        if (substitution.Path[0] != substitution.Owner)
            _referenced.Add(substitution.Path[0]);
        var value = Find([.. substitution.Scope, .. substitution.Path]) ?? Find(substitution.Path) ?? defaults(substitution.Path)
            ?? (environment(name) is { } text ? new Scalar(text) : null);
        if (Overrides(substitution.Path) is { } stronger)
            value = Merge(value, stronger);
        return value is not null || substitution.IsOptional
            ? value
            : throw new HoconException(
                $"{substitution.Origin}: ${{{name}}} has no value: no key and no environment variable has that name, or it refers to itself. Set it, or write ${{?{name}}}");
    }

    private HoconNode? Join(Concatenation concatenation)
    {
        var parts = concatenation.Parts.Select(Resolve).OfType<HoconNode>().ToList();
        var values = parts.FindAll(part => part is not Scalar { IsSpace: true });
        Spend(parts.Sum(part => (long)((part as Scalar)?.Text.Length ?? (part as List)?.Items.Count ?? ((Block)part).Fields.Count)));
        if (parts.TrueForAll(part => part is Scalar))
            return parts.Count == 0 ? null : new Scalar(string.Concat(parts.Cast<Scalar>().Select(part => part.Text)));
        if (values.TrueForAll(value => value is Block))
            return values.Aggregate(Merge);
        var lists = values.ConvertAll(value => value is Block block ? AsList(block) : value as List);
        return lists.Contains(null)
            ? throw new HoconException($"{concatenation.Origin}: a value mixes text, lists and blocks. Put it in double quotes, or put a comma or line end between them")
            : new List([.. lists.SelectMany(list => list!.Items)]);
    }

    private void Spend(long size)
    {
        if ((_size += size) > SizeMax)
            throw new HoconException($"with its substitutions the configuration has more than {SizeMax >> 20} MiB");
    }

    private void WriteField(string name, HoconNode node, string path)
    {
        if (Resolve(node) is not { } value)
            return;
        Spend(name.Length);
        _output.Append(HoconText.Quoted(name)).Append(" = ");
        Write(value, path);
    }

    private void Write(HoconNode value, string path)
    {
        if (!_writing.Add(value) || _writing.Count > DepthMax)
            throw new HoconException($"{string.Join('.', path.Split('.').Take(8))} holds itself, by a substitution");
        Spend(1 + ((value as Scalar)?.Text.Length ?? 0));
        switch (value is Block numbered && value != root ? AsList(numbered) ?? value : value)
        {
            case Scalar scalar:
                _output.Append(HoconText.Quoted(scalar.Text));
                break;
            case List list:
                _output.Append('['); // Akka's parser takes a line end in an empty list for an item.
                foreach (var item in list.Items.Select(Resolve).OfType<HoconNode>())
                    Write(item, path);
                _output.Append(']');
                break;
            case Block block:
                _output.Append('{');
                foreach (var (name, child) in block.Fields)
                    WriteField(name, child, path.Length == 0 ? name : $"{path}.{name}");
                _output.Append('}');
                break;
        }

        _output.Append('\n');
        _writing.Remove(value);
    }
}
