using System.Net;
using System.Net.Sockets;
using System.Text;
using Checkpoint.Client;

namespace Checkpoint.Cli.Connection;

/// <summary>Where a host's socket may be.</summary>
/// <param name="Path">Of a Unix socket.</param>
public sealed record SocketCandidate(string Path, string Source) : HostPlace(Path, Source)
{
    /// <summary>What the kernel takes of a path, without its final zero.</summary>
    private const int PathMaxBytes = 107;

    /// <summary>The same place, relative to the working directory when the whole path is longer than the kernel takes.</summary>
    public string PathToUse =>
        Encoding.UTF8.GetByteCount(Path) <= PathMaxBytes ? Path : System.IO.Path.GetRelativePath(Directory.GetCurrentDirectory(), Path);

    public override async Task<GatewayGreeting> GreetAsync(SessionProtocol.Hello hello, TimeSpan patience, TimeProvider clock, CancellationToken cancel)
    {
        using var late = new CancellationTokenSource(patience, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, late.Token);
        try
        {
            return await GatewayGreeting.ConnectAsync(PathToUse, hello, AnswerBytesMax, either.Token, takesShown: false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new HostAwayException($"listens, but did not answer within {patience.TotalSeconds:0.###} s");
        }
        catch (Exception fault) when (fault is SocketException or IOException or WireFormatException or ArgumentException)
        {
            throw new HostAwayException(Explain(fault), isForbidden: fault is SocketException { SocketErrorCode: SocketError.AccessDenied });
        }
    }

    public override async Task<bool> IsOpenAsync(EndPoint reached, CancellationToken cancel)
    {
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await probe.ConnectAsync(new UnixDomainSocketEndPoint(PathToUse), cancel);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private string Explain(Exception fault) => fault switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "connection refused (its host has exited)",
        SocketException { SocketErrorCode: SocketError.AccessDenied } => "permission denied: the socket is for its host's user and group",
        SocketException when !File.Exists(new FileInfo(Path).LinkTarget ?? Path) => "there is no such socket",
        ArgumentException => "a socket's path has 1 to 107 bytes",
        _ => fault.Message,
    };
}

/// <summary>
/// Which sockets to try: what the user named and nothing else; else the hosts that <c>run.sh --keep</c> left running in this checkout;
/// else <see cref="DefaultSocket"/>.
/// </summary>
public static class SocketCandidates
{
    public const string Variable = "CHECKPOINT_SOCKET";

    /// <summary>Set by the wrapper to the checkout's root.</summary>
    public const string HomeVariable = "CHECKPOINT_HOME";

    public const string SystemPath = DefaultSocket.OfSystem;

    // run.sh keeps its hosts' sockets at most this deep below .run; deeper are their data directories.
    private const int DepthMax = 3;

    public static IReadOnlyList<SocketCandidate> Of(string? option, Func<string, string?> environment)
    {
        if (option is not null)
            return [new(option, "--socket")];
        if (environment(Variable) is { Length: > 0 } named)
            return [new(named, Variable)];

        var candidates = new List<SocketCandidate>();
        if (environment(HomeVariable) is { Length: > 0 } home)
            candidates.AddRange(Kept(Path.Combine(home, ".run")).Select(path => new SocketCandidate(path, "run.sh --keep")));
        var standard = DefaultSocket.Find(environment("HOME"));
        candidates.Add(new(standard, standard == SystemPath ? "the system's host" : "checkpoint serve"));
        return candidates;
    }

    private static IEnumerable<string> Kept(string directory)
    {
        if (!Directory.Exists(directory))
            return [];
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = DepthMax, AttributesToSkip = 0, IgnoreInaccessible = true };
        return Directory.EnumerateFiles(directory, "*.sock", options).Order(StringComparer.Ordinal);
    }
}
