using Checkpoint.Actors.Configuration;

namespace Checkpoint.Host.Configuration;

/// <summary>Gives each file of a process one purpose, because the second one that is opened would destroy the first, or fail.</summary>
internal sealed class TakenPaths
{
    private readonly OptionsReader _reader;
    private readonly Dictionary<string, Owner> _files;

    /// <summary>It begins with the files that a host, a relay and a mirror all have.</summary>
    /// <param name="roleFiles">Further files in the data directory that no setting names.</param>
    public TakenPaths(OptionsReader reader, string dataDirectory, string socket, string log, params string[] roleFiles)
    {
        _reader = reader;
        _files = Lifecycle.DataDirectory.OwnFiles.Concat(roleFiles)
            .ToDictionary(name => Path.Combine(dataDirectory, name), name => new Owner(null, $"the host's {name}"));
        Take("gateway.socket", socket, "");
        Take("log.file", log, "", ".1");
    }

    /// <param name="suffixes">The key stands for one file with each.</param>
    public void Take(string key, string path, params string[] suffixes)
    {
        foreach (var suffix in path.Length == 0 ? [] : suffixes)
            Add(path + suffix, new(key, $"checkpoint.{key}"));
    }

    private static bool IsBelow(string path, string directory) => path.StartsWith($"{directory}/", StringComparison.Ordinal);

    private void Add(string file, Owner owner)
    {
        foreach (var (other, earlier) in _files)
        {
            if (other == file)
                Refuse(owner, $"is the file that {earlier.Name} is");
            else if (IsBelow(file, other))
                RefuseNested(earlier, owner);
            else if (IsBelow(other, file))
                RefuseNested(owner, earlier);
        }

        _files.TryAdd(file, owner);
    }

    private void RefuseNested(Owner outer, Owner inner)
    {
        if (outer.Key is null)
            Refuse(inner, $"cannot be: {outer.Name} is no directory");
        else
            Refuse(outer, $"must be a file, but {inner.Name} needs a directory there");
    }

    private void Refuse(Owner owner, string why) => _reader.Fault(owner.Key!, $"= {_reader.Text(owner.Key!)}, {why}");

    /// <param name="Key">Null for a file that no setting names.</param>
    private sealed record Owner(string? Key, string Name);
}
