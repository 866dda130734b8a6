using Checkpoint.Client;
using Checkpoint.Client.Compatibility;

namespace Checkpoint.Protocol;

/// <summary>Sends raw commands over a host's local socket. This was once the only way to list, describe and drain from .NET.</summary>
[Obsolete("Use a CheckpointClient with ClientTransport.Socket.", DiagnosticId = Obsoletions.Id)]
public sealed class GatewayConnection : IAsyncDisposable
{
    private const long AnswerBytesMax = 512L << 20;

    private readonly CheckpointClient _client;

    private GatewayConnection(GatewayGreeting greeting, TimeProvider clock) =>
        (_client, Welcome) = (CheckpointClient.Of(greeting, clock), greeting.Welcome);

    /// <summary>The host's answer to the hello.</summary>
    public SessionProtocol.Welcome Welcome { get; }

    /// <summary>Connects to the socket at <paramref name="path"/>.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">No host listens there.</exception>
    /// <exception cref="GatewayRefusedException">The host does not accept this client.</exception>
    public static async Task<GatewayConnection> ConnectAsync(
        string path, SessionProtocol.Hello hello, TimeProvider clock, CancellationToken cancel) =>
        new(await GatewayGreeting.ConnectAsync(path, hello, AnswerBytesMax, cancel, takesShown: false).ConfigureAwait(false), clock);

    /// <summary>Sends one command and waits for its answer.</summary>
    /// <param name="budget">The timeout in nanoseconds; <see cref="AisTime.End"/> is none.</param>
    /// <exception cref="GatewayClosedException">The connection has ended.</exception>
    public async Task<SessionProtocol.Answer> SendAsync(SessionProtocol.Command command, long budget, CancellationToken cancel)
    {
        var door = _client.Calls;
        var answer = await door.RunAsync(door.Make(command, AisTime.ToTimeSpan(budget)), cancel).ConfigureAwait(false);
        return answer.Status == AisStatus.Ok || door.Connection.HasSession
            ? answer
            : throw new GatewayClosedException(new CheckpointException(answer.Status, answer.Reason));
    }

    /// <summary>Ends the connection. The host closes everything that was opened through it.</summary>
    public ValueTask DisposeAsync() => _client.DisposeAsync();
}

/// <summary>A <see cref="GatewayConnection"/> has ended. A command that was in flight was applied at most once.</summary>
[Obsolete("Only GatewayConnection throws it.", DiagnosticId = Obsoletions.Id)]
public sealed class GatewayClosedException(Exception? why)
    : IOException($"the connection to the host has ended{(why is null ? "" : $": {why.Message}")}", why);
