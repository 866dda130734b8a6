namespace Checkpoint.Tests.Native;

/// <summary>The C library against a host that tells sections ahead and shows some of them (Checkpoint.Native/tests/ahead.c).</summary>
public sealed class AheadTests
{
    [Fact(DisplayName = "An iteration has each section once though the host refuses between; what the host shows is neither locked, dumped nor inherited by a C program")]
    public async Task Transcript()
    {
        var run = await NativeRun.OfAsync(NativeBuild.PathOf("ahead"), [], socket: "", TimeSpan.FromSeconds(60));

        Assert.Equal(
            """
            refused once, and shown since: s0 (8) s1 s2 s3 s4 s5 (27)
            behind a relay, 4 at first: s0 s1 s2 s3 s4 s5 (27)
            finalized while one thread asks and another one waits for it: s0 (9) (9)
            the memory, in a program that locks its own: only read
            the memory, in a forked child: not there

            """,
            run.Out + run.Error);
        Assert.Equal(0, run.ExitCode);
    }
}
