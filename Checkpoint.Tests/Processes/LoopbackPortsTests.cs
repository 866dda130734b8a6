namespace Checkpoint.Tests.Processes;

public sealed class LoopbackPortsTests
{
    [Fact(DisplayName = "Two processes that begin at the same port hand out different ones, although nobody has bound them yet")]
    public void Two_processes()
    {
        const int Start = 300 * LoopbackPorts.BlockSize;
        using var one = new LoopbackPorts(Start);
        using var other = new LoopbackPorts(Start);

        int[] ports = [.. one.Take(2), .. other.Take(100), .. one.Take(100)];

        Assert.Equal(202, ports.Distinct().Count());
    }
}
