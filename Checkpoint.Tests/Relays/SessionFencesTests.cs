using Checkpoint.Actors.Fencing;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Relays;

public sealed class SessionFencesTests
{
    [Theory(DisplayName = "Each fence is sent at once, and the more there are, the less often each is repeated")]
    [InlineData(1, 20)]
    [InlineData(500, 500)]
    public void Repeats(int count, int repeats)
    {
        HostId self = new("a:1", 1), other = new("b:1", 2);
        var view = new View(1, [self, other], [1, 1], [], [], self) { Protocol = HostProtocol.Version };
        var asked = 0;
        var fences = new SessionFences<string>(self)
        {
            End = _ => { },
            Ask = (_, _) => asked++,
            Confirm = (_, _) => { },
            Done = (_, _) => { },
        };
        fences.Add("relay", []);
        for (var key = 0; key < count; key++)
            fences.Begin("relay", (ulong)key);

        fences.Proceed(view, 0);
        Assert.Equal(count, asked);
        for (var interval = 1; interval <= 20; interval++)
            fences.Proceed(view, interval * SessionFences<string>.ResendInterval);

        Assert.Equal(repeats, asked - count);
    }
}
