using Checkpoint.Client;

namespace Checkpoint.Cli.Serving;

/// <summary>
/// The link by which this user's programs find <c>serve</c> (<see cref="DefaultSocket"/>). Of several that run at once, the first owns it.
/// </summary>
internal sealed class DefaultLink : IDisposable
{
    private readonly FileStream? _lock;

    public DefaultLink(string? home)
    {
        if (string.IsNullOrEmpty(home))
        {
            WhyNotOwned = "HOME is not set";
            return;
        }

        var link = new FileInfo(DefaultSocket.OfServe(home));
        try
        {
            _lock = PrivateDirectory.TryTake(link.DirectoryName!);
            DataDirectory = System.IO.Path.Combine(link.DirectoryName!, "data");
            (Path, WhyNotOwned) = _lock is null ? (null, "another 'checkpoint serve' is running") : (link.FullName, (string?)null);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            WhyNotOwned = $"{link.DirectoryName} cannot be used: {fault.Message.TrimEnd('.')}";
        }
    }

    /// <summary>Null unless this process owns it.</summary>
    public string? Path { get; }

    public string? WhyNotOwned { get; }

    /// <summary>The default of <c>--data</c>; null without a usable home.</summary>
    public string? DataDirectory { get; }

    public bool IsRemoved => Path is not null && new FileInfo(Path).LinkTarget is null;

    /// <summary>By a rename, so that the link is never missing.</summary>
    public void PointTo(string socket)
    {
        if (Path is null)
            return;
        var draft = $"{Path}.new";
        File.Delete(draft);
        File.CreateSymbolicLink(draft, socket);
        File.Move(draft, Path, overwrite: true);
    }

    public void Dispose() => _lock?.Dispose();
}
