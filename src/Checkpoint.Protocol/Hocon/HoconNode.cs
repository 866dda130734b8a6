using System.Collections.Immutable;

namespace Checkpoint.Protocol;

/// <summary>A value of a HOCON text before its substitutions are resolved. Nodes are compared by reference.</summary>
internal abstract class HoconNode
{
    /// <summary>How deep values may nest, and how many substitutions may lead to one.</summary>
    public const int DepthMax = 128;

    /// <summary>The value of a key that was assigned both values, in this order.</summary>
    public static HoconNode Merge(HoconNode? older, HoconNode newer) => (older, newer) switch
    {
        (null, _) or (_, Scalar or List) => newer,
        (_, Override both) => Merge(Merge(older, both.Older), both.Newer),
        (Block below, Block above) => new Block(above.Fields.Aggregate(below.Fields, (fields, field) => With(fields, field.Key, field.Value))),
        (Scalar or List, Block) => newer,
        _ => new Override(older, newer),
    };

    public static ImmutableSortedDictionary<string, HoconNode> With(ImmutableSortedDictionary<string, HoconNode> fields, string key, HoconNode value) =>
        fields.SetItem(key, Merge(fields.GetValueOrDefault(key), value));

    /// <param name="isSpace">Unquoted white space between the parts of a value, which counts between texts only.</param>
    public sealed class Scalar(string text, bool isSpace = false) : HoconNode
    {
        public string Text => text;

        public bool IsSpace => isSpace;
    }

    public sealed class List(IReadOnlyList<HoconNode> items) : HoconNode
    {
        public IReadOnlyList<HoconNode> Items => items;
    }

    public sealed class Block(ImmutableSortedDictionary<string, HoconNode> fields) : HoconNode
    {
        public static Block Empty { get; } = new(ImmutableSortedDictionary.Create<string, HoconNode>(StringComparer.Ordinal));

        public ImmutableSortedDictionary<string, HoconNode> Fields => fields;
    }

    /// <param name="scope">The block that its file was included in. The path is looked up there first.</param>
    /// <param name="origin">The file and the line.</param>
    public sealed class Substitution(string owner, string[] scope, string[] path, bool isOptional, string origin) : HoconNode
    {
        /// <summary>The top-level key that contains it.</summary>
        public string Owner => owner;

        public string[] Scope => scope;

        public string[] Path => path;

        public bool IsOptional => isOptional;

        public string Origin => origin;
    }

    /// <summary>Parts that stand side by side on one line.</summary>
    public sealed class Concatenation(IReadOnlyList<HoconNode> parts, string origin) : HoconNode
    {
        public IReadOnlyList<HoconNode> Parts => parts;

        public string Origin => origin;
    }

    /// <summary>Two values of one key, which can be merged only after a substitution is resolved.</summary>
    public sealed class Override : HoconNode
    {
        private readonly int _count;

        public Override(HoconNode older, HoconNode newer)
        {
            (Older, Newer, _count) = (older, newer, 1 + ((older as Override)?._count ?? 0));
            if (_count > DepthMax)
                throw new HoconException($"a key is given more than {DepthMax} values with substitutions");
        }

        public HoconNode Older { get; }

        public HoconNode Newer { get; }
    }
}
