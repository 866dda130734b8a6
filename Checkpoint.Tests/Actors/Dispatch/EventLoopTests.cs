using System.Net.Sockets;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Transport.Links;

namespace Checkpoint.Tests.Actors.Dispatch;

public sealed class EventLoopTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly EventLoop _events = new(BusyPoll.WindowMax);
    private readonly List<Socket> _sockets = [];

    public void Dispose()
    {
        _events.Dispose();
        _sockets.ForEach(socket => socket.Dispose());
    }

    [Fact(DisplayName = "What comes together is read in one round, and what is sent for it leaves together")]
    public async Task Rounds()
    {
        var outlet = new Outlet();
        var pairs = Enumerable.Range(0, 3).Select(_ => Pair()).ToList();
        var (gate, opener) = Pair();
        using var isHeld = new SemaphoreSlim(0);
        using var goesOn = new SemaphoreSlim(0);
        foreach (var (near, _) in pairs)
            Assert.NotNull(_events.Add(near.SafeHandle, _ => outlet.Gather(near.Receive(new byte[16]))));
        _events.Add(gate.SafeHandle, watched =>
        {
            watched.Dispose();
            isHeld.Release();
            goesOn.Wait(Patience);
        });

        opener.Send([1]);
        Assert.True(await isHeld.WaitAsync(Patience)); // The loop is in a round: what comes now is the next one's.
        pairs.ForEach(pair => pair.Far.Send([1, 2]));
        Assert.True(SpinWait.SpinUntil(() => pairs.TrueForAll(pair => pair.Near.Available == 2), Patience)); // The kernel may deliver later than it sends.
        goesOn.Release();

        Assert.Equal(6, await outlet.Flushed.Task.WaitAsync(Patience));
    }

    [Fact(DisplayName = "Who has more to read than it takes at once is called again; who is disposed of, never")]
    public async Task Again()
    {
        var (near, far) = Pair();
        var (left, leaver) = Pair();
        List<byte> read = [];
        var done = new TaskCompletionSource();
        _events.Add(left.SafeHandle, _ => done.SetException(new InvalidOperationException("called")))!.Dispose();
        _events.Add(near.SafeHandle, watched =>
        {
            var one = new byte[1];
            if (near.Receive(one) > 0)
            {
                read.Add(one[0]);
                return;
            }

            watched.Dispose(); // The end is told as something to read.
            done.SetResult();
        });

        leaver.Send([1]);
        far.Send([1, 2, 3]);
        far.Shutdown(SocketShutdown.Send);

        await done.Task.WaitAsync(Patience);
        Assert.Equal([1, 2, 3], read);
    }

    [Fact(DisplayName = "Inputs in a row, for which it polls, are all read, and each is answered before it looks for the next")]
    public void Polled()
    {
        var (near, far) = Pair();
        var echo = new Echo(near);
        _events.Add(near.SafeHandle, _ => echo.Read());
        far.ReceiveTimeout = (int)Patience.TotalMilliseconds;

        var answer = new byte[1];
        for (var number = 0; number < 2_000; number++)
        {
            far.Send([(byte)number]);
            Assert.Equal((1, (byte)number), (far.Receive(answer), answer[0]));
        }
    }

    [Fact(DisplayName = "After its end it takes nothing more")]
    public void Ended()
    {
        _events.Dispose();

        Assert.Null(_events.Add(Pair().Near.SafeHandle, _ => Assert.Fail("called")));
    }

    private (Socket Near, Socket Far) Pair()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, 0));
        listener.Listen(1);
        var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        far.Connect(listener.LocalEndPoint!);
        var near = listener.Accept();
        _sockets.AddRange([near, far]);
        return (near, far);
    }

    private sealed class Echo(Socket socket) : IOutlet
    {
        private readonly byte[] _read = new byte[1];

        public void Read()
        {
            socket.Receive(_read);
            InputThread.Flush(this);
        }

        public void Flush() => socket.Send(_read);
    }

    private sealed class Outlet : IOutlet
    {
        private int _gathered;

        public TaskCompletionSource<int> Flushed { get; } = new();

        public void Gather(int bytes)
        {
            _gathered += bytes;
            InputThread.Flush(this);
        }

        public void Flush() => Flushed.TrySetResult(_gathered);
    }
}
