namespace Checkpoint.Tests;

public sealed class NeedsFactTests
{
    [Fact(DisplayName = "A fact is skipped for what the machine lacks, and only for that")]
    public void Skips()
    {
        Assert.Null(new NeedsFactAttribute("sh").Skip);
        Assert.Equal("needs no-such-program", new NeedsFactAttribute("sh", "no-such-program").Skip);
        Assert.Equal(Environment.IsPrivilegedProcess ? null : "needs root", new NeedsFactAttribute(NeedsFactAttribute.Root).Skip);
    }
}
