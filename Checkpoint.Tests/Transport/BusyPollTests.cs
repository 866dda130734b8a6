using Checkpoint.Transport.Links;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Transport;

public sealed class BusyPollTests
{
    private static readonly TimeSpan Window = TimeSpan.FromMicroseconds(300);
    private static readonly TimeSpan Moment = TimeSpan.FromMicroseconds(10);

    private readonly FakeTimeProvider _clock = new();
    private TimeSpan _othersTake = Moment;
    private TimeSpan _givenAway;
    private int _looks;

    [Fact(DisplayName = "In a row of inputs it looks until the next one is there, and gives way between two looks")]
    public void Finds()
    {
        var poll = InARow(Window);

        Assert.True(poll.Finds(() => ++_looks == 4));

        Assert.Equal(3 * Moment, _givenAway);
    }

    [Fact(DisplayName = "It looks for the length of its window, and no longer")]
    public void Window_ends()
    {
        Assert.False(InARow(Window).Finds(Nothing));

        Assert.Equal(Window, _givenAway);
    }

    [Fact(DisplayName = "After an input that ends the row it does not look, however soon the next one comes")]
    public void Row_ends()
    {
        var poll = InARow(Window);

        poll.EndRow();

        Assert.False(poll.Finds(Nothing));
        Assert.Equal(0, _looks);
    }

    [Fact(DisplayName = "Without a window it never looks")]
    public void Off()
    {
        Assert.False(InARow(TimeSpan.Zero).Finds(Nothing));

        Assert.Equal(0, _looks);
    }

    [Fact(DisplayName = "Heartbeats and single calls, a few inputs between two pauses, never make it look")]
    public void At_rest()
    {
        var poll = InARow(Window);
        for (var call = 0; call < 100; call++)
        {
            _clock.Advance(BusyPoll.WindowMax + Moment);
            for (var input = 0; input < BusyPoll.InARow; input++)
                Assert.False(poll.Finds(Nothing));
        }

        Assert.Equal(0, _looks);
    }

    [Theory(DisplayName = "Inputs that come just too late, and threads that keep the core, cost their share of the time and no more")]
    [InlineData(10)]
    [InlineData(4_000)]
    public void Losses_are_bounded(int othersTakeMicroseconds)
    {
        var poll = InARow(Window);
        _othersTake = TimeSpan.FromMicroseconds(othersTakeMicroseconds);
        var (began, whole) = (_clock.GetTimestamp(), TimeSpan.FromSeconds(10));

        while (_clock.GetElapsedTime(began) < whole)
        {
            Assert.False(poll.Finds(Nothing));
            _clock.Advance(Window);
        }

        Assert.InRange(_givenAway, whole / BusyPoll.LossShare * 0.9, (whole / BusyPoll.LossShare) + (2 * BusyPoll.LossMax));
    }

    [Fact(DisplayName = "After the machine has stood still it soon polls again")]
    public void Stood_still()
    {
        var poll = InARow(Window);
        _othersTake = TimeSpan.FromSeconds(5);
        Assert.False(poll.Finds(Nothing));

        var found = Enumerable.Range(0, BusyPoll.InARow + 1).Select(_ => poll.Finds(() => true)).ToList();

        Assert.True(found[^1]);
    }

    private bool Nothing()
    {
        _looks++;
        return false;
    }

    private BusyPoll InARow(TimeSpan window)
    {
        var poll = new BusyPoll(window, _clock, () =>
        {
            _clock.Advance(_othersTake);
            _givenAway += _othersTake;
        });
        for (var input = 0; input < BusyPoll.InARow; input++)
            poll.Finds(() => true);
        return poll;
    }
}
