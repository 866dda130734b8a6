using System.Runtime.InteropServices;
using Checkpoint.Protocol;
using Checkpoint.Transport.Connections;

namespace Checkpoint.Tests.Transport;

public sealed class ConnectionBufferTests
{
    [Fact(DisplayName = "The buffers of a host's new connection are never promoted, because they begin outside of the young generations")]
    public void Never_promoted()
    {
        Memory<byte>[] buffers = [new FrameParser(reusesMemory: true).Space, new FrameCutter(frameMaxBytes: 100, _ => { }).Free];

        foreach (var buffer in buffers)
        {
            Assert.True(MemoryMarshal.TryGetArray<byte>(buffer, out var segment));
            Assert.Equal(GC.MaxGeneration, GC.GetGeneration(segment.Array!));
        }
    }
}
