using Checkpoint.Protocol;
using Xunit;

namespace Checkpoint.Tests.Client;

/// <summary>A program that stops together with its host must not wait for that host.</summary>
public sealed class ReleasingCallTests
{
    private readonly ConnectionScript _script = new();

    [Theory(DisplayName = "The end of a subscription does not wait for the next session")]
    [InlineData(true)]
    [InlineData(false)]
    public void Unsubscribed(bool wasSent)
    {
        _script.Welcome();
        var handle = _script.Open();
        if (!wasSent)
            _script.Lose();

        var call = _script.Submit(new SessionProtocol.Track(handle, false));
        if (wasSent)
            _script.Lose();

        Assert.True(call.IsAnswered);
    }

    [Theory(DisplayName = "A close or the end of a subscription that was not sent yet ends with the session")]
    [InlineData(true)]
    [InlineData(false)]
    public void Unsent(bool closes)
    {
        _script.Welcome(outstandingMax: 1);
        var handle = _script.Open();
        _script.Submit(new SessionProtocol.Unlink("other"));
        var call = _script.Submit(closes ? new SessionProtocol.Close(handle) : new SessionProtocol.Track(handle, false));

        _script.Lose();

        Assert.Equal(AisStatus.Ok, ConnectionScript.StatusOf(call));
    }

    [Fact(DisplayName = "A close waits behind a write that was not sent yet")]
    public void Behind_a_write()
    {
        _script.Welcome(outstandingMax: 1);
        var handle = _script.Open();
        _script.Submit(new SessionProtocol.Unlink("other"));
        var write = _script.Submit(_script.Write(handle, 0));
        var close = _script.Submit(new SessionProtocol.Close(handle));

        _script.Lose();

        Assert.False(write.IsAnswered || close.IsAnswered);
    }
}
