using Checkpoint.Trials.Peers;

namespace Checkpoint.Tests.Peers;

public sealed class PeerSampleTests
{
    [Fact(DisplayName = "What the C program prints becomes its latencies and its operations a second")]
    public void Parse()
    {
        // Half a second, no retries, the slowest took 9 µs; 10 operations, the fifth of them in the second bucket.
        Assert.Equal(new PeerSample(2, 9, 20), PeerSample.Parse("500000000 0 9000 1000:4 2000:1 3000:4 9000:1"));
        Assert.Equal(new PeerSample(1, 1, 2), PeerSample.Parse("500000000 0 1000 1000:1"));
    }

    [Theory(DisplayName = "What is no measurement is said so")]
    [InlineData("")]
    [InlineData("500000000 0 0")]
    [InlineData("error 5 saCkptSectionOverwrite")]
    public void No_measurement(string line) => Assert.Throws<FormatException>(() => PeerSample.Parse(line));

    [Fact(DisplayName = "Latencies become the same")]
    public void Latencies()
    {
        TimeSpan[] latencies = [TimeSpan.FromMicroseconds(5), TimeSpan.FromMicroseconds(1), TimeSpan.FromMicroseconds(2)];

        Assert.Equal(new PeerSample(2, 5, 6), PeerSample.Of(latencies, TimeSpan.FromSeconds(0.5)));
    }

    [Fact(DisplayName = "The median of rounds is that of each value by itself; of an even number the mean of the middle two")]
    public void Medians()
    {
        PeerSample[] three = [new(1, 30, 300), new(2, 10, 100), new(9, 40, 200)];

        Assert.Equal(new PeerSample(2, 30, 200), PeerSample.MedianOf(three));
        Assert.Equal(new PeerSample(1.5, 20, 200), PeerSample.MedianOf(three[..2]));
    }
}
