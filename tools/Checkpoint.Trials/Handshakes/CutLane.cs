using System.Net;

namespace Checkpoint.Trials.Handshakes;

/// <summary>One address at which handshakes with one host are broken off, one after the other.</summary>
/// <param name="Address">Of the relay, host:port.</param>
/// <param name="IsInbound">The host accepts; else it connects.</param>
public sealed record CutLane(string Address, bool IsInbound, TrialHost Host, IPEndPoint PeerAddress)
{
    /// <summary>Before a connection is asked for again: a host leaves an address alone for 0.5 s after a failure.</summary>
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a host may take to connect; it may be away for a restart.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <returns>How many bytes there are until both sides have heard of each other.</returns>
    public async Task<long> MeasureAsync(HandshakePeer peer, CancellationToken cancel)
    {
        await using var relay = new CutRelay(IPEndPoint.Parse(Address), Target, IsInbound, () => null);
        for (var since = Stopwatch.StartNew(); since.Elapsed < Patience;)
        {
            var before = relay.Bytes;
            if (!relay.IsBusy)
                Ask(peer);
            await Task.Delay(Again * 3, TimeProvider.System, cancel);
            if (relay.IsBusy && relay.Bytes > 0 && relay.Bytes == before)
                return before;
        }

        throw new TrialException($"{Host.Name} and a peer have not found each other by {Address}");
    }

    /// <summary>Makes each cut once.</summary>
    public async Task RunAsync(HandshakePeer peer, IReadOnlyList<Cut> cuts, Action<Cut> done, CancellationToken cancel)
    {
        var current = cuts[0];
        var made = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var relay = new CutRelay(IPEndPoint.Parse(Address), Target, IsInbound, () => Volatile.Read(ref current));
        relay.Done += cut =>
        {
            if (cut == Volatile.Read(ref current))
                Volatile.Read(ref made).TrySetResult();
        };
        foreach (var cut in cuts)
        {
            Volatile.Write(ref made, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            Volatile.Write(ref current, cut);
            for (var since = Stopwatch.StartNew(); !made.Task.IsCompleted;)
            {
                if (since.Elapsed > Patience)
                    throw new TrialException($"{Host.Name} has not connected by {Address} within {Patience}, for {cut}");
                if (!relay.IsBusy)
                    Ask(peer);
                await Task.WhenAny(made.Task, Task.Delay(Again, TimeProvider.System, cancel));
            }

            done(cut);
        }
    }

    private IPEndPoint Target => IsInbound ? IPEndPoint.Parse(Host.Address) : PeerAddress;

    private void Ask(HandshakePeer peer)
    {
        if (IsInbound)
            peer.Call(Address);
        else
            peer.HaveCall(Host.Address, Address);
    }
}
