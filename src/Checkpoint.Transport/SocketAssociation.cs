using Akka.Actor;
using Akka.Remote.Transport;
using Checkpoint.Transport.Connections;
using Google.Protobuf;

namespace Checkpoint.Transport;

/// <summary>
/// Akka's end of one connection. Akka hears exactly once that it is over, whatever happened, and nothing is read from the socket before
/// there is somebody to hear it.
/// </summary>
internal sealed class SocketAssociation : AssociationHandle
{
    /// <summary>Akka completes the listener's promise at once, or never when it has given the association up meanwhile.</summary>
    private static readonly TimeSpan ListenerTimeout = TimeSpan.FromSeconds(20);

    private readonly IFrameConnection _connection;
    private readonly Func<byte[], bool> _lets;
    private readonly TimeProvider _clock;

    /// <param name="lets">Whether a frame is given to Akka.</param>
    public SocketAssociation(Address local, Address remote, IFrameConnection connection, Func<byte[], bool> lets, TimeProvider clock) : base(local, remote)
    {
        (_connection, _lets, _clock) = (connection, lets, clock);
        // The base class's own runs whatever awaits it inside the actor that completes it.
        ReadHandlerSource = new TaskCompletionSource<IHandleEventListener>(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>False: not taken. Akka keeps the message and tries again.</summary>
    public override bool Write(ByteString payload) => _connection.TryWrite(payload.Memory);

    [Obsolete("Akka's base class asks for it.")]
    public override void Disassociate() => _connection.Close();

    public void Close() => _connection.Close();

    public void Abort() => _connection.Abort();

    /// <returns>Why it ended, or null when it was closed.</returns>
    public async Task<Exception?> RunAsync()
    {
        IHandleEventListener listener;
        try
        {
            if (_connection is ThreadConnection && !ReadHandlerSource.Task.Wait(ListenerTimeout)) // An await would go on on the thread pool.
                throw new TimeoutException();
            listener = await ReadHandlerSource.Task.WaitAsync(ListenerTimeout, _clock).ConfigureAwait(false);
        }
        catch (TimeoutException e)
        {
            _connection.Dispose();
            return e;
        }

        try
        {
            return await _connection.RunAsync(frame =>
            {
                if (_lets(frame))
                    listener.Notify(new InboundPayload(UnsafeByteOperations.UnsafeWrap(frame)));
            }).ConfigureAwait(false);
        }
        finally
        {
            listener.Notify(new Disassociated(DisassociateInfo.Unknown));
        }
    }
}
