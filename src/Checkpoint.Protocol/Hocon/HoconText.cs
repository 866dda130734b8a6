using static Checkpoint.Protocol.HoconNode;

namespace Checkpoint.Protocol;

/// <summary>
/// Reads HOCON as its specification defines it, and returns a plain form of it for Akka's parser. That parser lacks optional substitutions,
/// the environment, <c>+=</c> and most includes, reports no line numbers, and silently misreads some errors. All members throw
/// <see cref="HoconException"/>.
/// </summary>
public sealed class HoconText
{
    private const int FileCharactersMax = 1 << 20;
    private const int IncludeDepthMax = 16;
    private const int FilesMax = 256;

    private int _files;

    /// <summary>The text of a file that is built into the program, or null. It is used where no file of that name exists.</summary>
    public Func<string, string?> BuiltIn { get; init; } = _ => null;

    /// <summary>Built-in files in which a substitution is looked up if the text does not set its key. The last one wins.</summary>
    public IReadOnlyList<string> Defaults { get; init; } = [];

    /// <summary>Whether the caller knows a top-level key. Unknown keys are omitted if substitutions use them.</summary>
    public Func<string, bool> IsOwn { get; init; } = _ => true;

    /// <summary>Settings that the caller will lay over the result, so that substitutions must see them.</summary>
    public string Overrides { get; init; } = "";

    /// <summary>The text as a HOCON string.</summary>
    public static string Quoted(string text) =>
        $"\"{string.Concat(text.Select(sign => sign is '"' or '\\' ? $"\\{sign}" : char.IsControl(sign) ? $"\\u{(int)sign:x4}" : $"{sign}"))}\"";

    /// <summary>Its includes are relative to the file that has them.</summary>
    public string ReadFile(string path)
    {
        path = Path.GetFullPath(path);
        return Resolve(ParseFile(path, [], [], ""), path);
    }

    /// <summary>Its includes are relative to the working directory.</summary>
    /// <param name="source">The text's name in error messages.</param>
    public string Read(string text, string source) => Resolve(Parse(text, source, [], []), source);

    /// <summary>Follows no include and no substitution, because the text is for another machine.</summary>
    internal static void CheckSyntax(string text, string source) =>
        Naming(source, new HoconParser(new HoconScanner(text, source), [], _ => Block.Empty).Parse);

    /// <summary>The text of a file, after <see cref="CheckSyntax"/>.</summary>
    internal static string ReadUnresolved(string path)
    {
        var text = ReadText(path, why: "");
        CheckSyntax(text, path);
        return text;
    }

    /// <summary>The value at a dotted path in a result of <see cref="Read"/>, or null.</summary>
    internal static HoconNode? Find(string plain, string path) =>
        new HoconResolver(new HoconText().Parse(plain, path, [], []), _ => null, _ => null).Find(path.Split('.'));

    /// <summary>UTF-8, unless a byte order mark names another encoding. UTF-16 without a mark is refused for its NUL bytes.</summary>
    private static string Decode(string path)
    {
        using var reader = new StreamReader(path);
        var buffer = new char[FileCharactersMax + 1];
        var text = new string(buffer, 0, reader.ReadBlock(buffer));
        if (text.Length > FileCharactersMax)
            throw new IOException($"it has more than {FileCharactersMax >> 20} MiB, so it is not a configuration");
        return text.Contains('\0', StringComparison.Ordinal) ? throw new IOException("it is not UTF-8 text: save it as UTF-8") : text;
    }

    /// <summary>Adds the source's name to errors that have no line.</summary>
    private static T Naming<T>(string source, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (HoconException fault) when (!fault.Message.Contains(", line ", StringComparison.Ordinal) && !fault.Message.StartsWith(Path.DirectorySeparatorChar))
        {
            throw new HoconException($"{source}: {fault.Message}");
        }
    }

    private string Resolve(Block root, string source)
    {
        var defaults = new Lazy<HoconResolver>(() => new HoconResolver(
            (Block)Defaults.Aggregate<string, HoconNode>(Block.Empty, (below, name) => Merge(below, ParseBuiltIn(name, []))), _ => null, _ => null));
        var overrides = new Lazy<HoconResolver>(() => new HoconResolver(Parse(Overrides, source, [], []), _ => null, _ => null));
        var resolver = new HoconResolver(root, path => defaults.Value.Find(path), Environment.GetEnvironmentVariable)
        {
            Overrides = path => overrides.Value.Find(path),
        };
        return Naming(source, () => resolver.Write(IsOwn));
    }

    /// <param name="files">The chain of includes, ending with the text's own file.</param>
    private Block Parse(string text, string source, string[] scope, string[] files) =>
        Naming(source, new HoconParser(new HoconScanner(text, source), scope, include => Include(include, files)).Parse);

    private Block ParseBuiltIn(string name, string[] scope) =>
        new HoconParser(new HoconScanner(BuiltIn(name)!, name), scope, include => ParseBuiltIn(include.Name, include.Scope)).Parse();

    /// <param name="why">Ends a message: where the file is included.</param>
    private Block ParseFile(string path, string[] scope, string[] includedBy, string why)
    {
        if (includedBy.Contains(path) || includedBy.Length >= IncludeDepthMax || ++_files > FilesMax)
            throw new HoconException($"{path}: included in a circle, deeper than {IncludeDepthMax} files, or after {FilesMax} others{why}");
        return Parse(ReadText(path, why), path, scope, [.. includedBy, path]);
    }

    private static string ReadText(string path, string why)
    {
        try
        {
            return Decode(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new HoconException($"{path}: {(Directory.Exists(path) ? "it is a directory, and must be a file" : e.Message)}{why}");
        }
    }

    /// <summary>The specification skips a missing file. Here that is an error, or the host would start without its settings.</summary>
    private Block Include(HoconInclude include, string[] files)
    {
        var (name, form) = (include.Name, include.Form);
        if (form == "url" || name.Contains("://", StringComparison.Ordinal))
        {
            name = Uri.TryCreate(name, UriKind.Absolute, out var url) && url is { IsFile: true, IsUnc: false }
                ? url.LocalPath
                : throw new HoconException($"{include.Origin}: configuration is not read over the network. Save it as a file, and include that");
        }

        if (name.EndsWith(".properties", StringComparison.Ordinal))
            throw new HoconException($"{include.Origin}: a Java properties file is not read. Write it as HOCON, with its values in double quotes");
        var here = Directory.GetCurrentDirectory();
        var beside = files.Length > 0 ? Path.GetDirectoryName(files[^1])! : here;
        var path = Path.GetFullPath(name, form == "file" && File.Exists(name) ? here : beside);
        var found = File.Exists(path) ? [path] : Array.FindAll([$"{path}.json", $"{path}.conf"], File.Exists);
        if ((found.Length == 0 || form == "classpath") && Array.Find([name, $"{name}.conf"], own => BuiltIn(own) is not null) is { } builtIn)
            return ParseBuiltIn(builtIn, include.Scope);
        return (Block)found.DefaultIfEmpty(path).Aggregate<string, HoconNode>(
            Block.Empty, (below, file) => Merge(below, ParseFile(file, include.Scope, files, $" (included by {include.Origin})")));
    }
}
