using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Sessions;

public sealed class ClientPlacesTests
{
    private readonly ClientPlaces _places = new("clients-max", 512);
    private readonly Stack<object> _clients = [];

    [Fact(DisplayName = "Each kind of client stops at its own part of the limit, and the refusal names the process that has the most")]
    public void Shares()
    {
        var relayed = HelloOf("far") with { Relay = new("blade", 1, IsControl: false) };

        Assert.Equal(384, Fill(number => HelloOf($"leaky {number}"), process: 7));
        Assert.Equal(32, Fill(_ => HelloOf("second")));
        Assert.Equal(32, Fill(number => relayed with { ClientName = $"far {number}" }));
        Assert.Equal(64, Fill(number => HelloOf($"near {number}")));
        Assert.Equal(ClientPlaces.CommandPlaces, Fill(_ => relayed with { ClientName = "checkpoint-cli 9" }));
        Assert.EndsWith("leaky 0 (here) has the most, 384", _places.Alarm!.What, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The alarm outlasts a few clients that leave, and a process gets its places back")]
    public void Released()
    {
        Fill(_ => HelloOf("leaky"));

        Release(31);
        Assert.NotNull(_places.Alarm);
        Release(1);
        Assert.Null(_places.Alarm);
        Assert.Equal(32, Fill(_ => HelloOf("leaky")));
    }

    private static SessionProtocol.Hello HelloOf(string name) => new(SessionProtocol.Version, name, AisVersion.B22, Profile.Strict);

    private void Release(int count)
    {
        for (var number = 0; number < count; number++)
            _places.Release(_clients.Pop());
    }

    /// <returns>How many clients got a place.</returns>
    private int Fill(Func<int, SessionProtocol.Hello> hello, int? process = null)
    {
        for (var number = 0; ; number++)
        {
            var client = new object();
            if (_places.Take(client, hello(number), "here", process) is not null)
                return number;
            _clients.Push(client);
        }
    }
}
