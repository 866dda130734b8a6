using System.Net;
using Checkpoint.Client;

namespace Checkpoint.Cli.Connection;

/// <summary>Where a host may answer.</summary>
/// <param name="Name">What its user calls it.</param>
/// <param name="Source">Why it is tried, for messages.</param>
public abstract record HostPlace(string Name, string Source)
{
    /// <summary>Bytes of unfinished large answers at a time.</summary>
    protected const long AnswerBytesMax = 512L * 1024 * 1024;

    /// <summary>Says hello there.</summary>
    /// <param name="patience">For the welcome.</param>
    /// <exception cref="HostAwayException">No host of ours answers there.</exception>
    /// <exception cref="GatewayRefusedException">The host does not take this client.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancel"/>.</exception>
    public abstract Task<GatewayGreeting> GreetAsync(SessionProtocol.Hello hello, TimeSpan patience, TimeProvider clock, CancellationToken cancel);

    /// <param name="reached">Where a greeting there has led. Another address of the same name might never answer.</param>
    /// <returns>False: nobody listens there.</returns>
    public abstract Task<bool> IsOpenAsync(EndPoint reached, CancellationToken cancel);
}

/// <param name="message">Why, without the place.</param>
/// <param name="isForbidden">The user may not use it.</param>
public sealed class HostAwayException(string message, bool isForbidden = false) : Exception(message)
{
    public bool IsForbidden { get; } = isForbidden;
}
