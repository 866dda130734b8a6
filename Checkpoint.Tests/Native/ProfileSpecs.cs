using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Native;

/// <summary>What the comparison with the real OpenSAF and openais has shown, and the program that compares.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Vendors")]
public sealed class ProfileSpecs
{
    private static readonly string[] Profiles = ["strict", "opensaf", "openais"];

    [Theory(DisplayName = "Synchronize keeps a short timeout at a silent host, and leaves a healthy one time to answer")]
    [InlineData("strict")]
    [InlineData("opensaf")]
    [InlineData("openais")]
    public async Task Short_timeouts_hold(string profile)
    {
        var run = await NativeRun.OfAsync(NativeBuild.PathOf("timeouts"), [], socket: "", HostUnderTest.Patience, ("CHECKPOINT_PROFILE", profile));

        Assert.Equal(new NativeRun(0, "", ""), run);
    }

    [Fact(DisplayName = "A call that succeeds on a vendor's service succeeds in its profile, and the transcripts of random calls show where profiles differ")]
    public async Task Profiles_follow_their_originals()
    {
        await using var cluster = HostCluster.Of(1);
        await cluster.RunAsync(0);

        foreach (var profile in Profiles)
            Assert.Equal(new NativeRun(0, "", ""), await RunAsync(NativeBuild.PathOf("profiles"), [], ("CHECKPOINT_PROFILE", profile)));

        var (first, again, other) = (await TranscriptAsync("first", NativeBuild.OpenSaf), await TranscriptAsync("again", NativeBuild.OpenSaf), await TranscriptAsync("other", NativeBuild.OpenAis));
        var differences = Repository.PathOf("Checkpoint.Native/compare/differences.sh");
        Assert.Equal(new NativeRun(0, "0 of 2 seeds differ; 124 calls were equal\n", ""), await RunAsync(differences, [first, again]));
        var different = await RunAsync(differences, [first, other]);
        Assert.Equal(1, different.ExitCode);
        Assert.Matches(@"^< (\d+\.\d+ .* ->) .*\n> \1 ", different.Out);

        Task<NativeRun> RunAsync(string program, string[] arguments, params (string, string)[] environment) =>
            NativeRun.OfAsync(program, arguments, cluster.SocketPath(0), HostUnderTest.Patience, environment);

        async Task<string> TranscriptAsync(string name, string library)
        {
            // Without these edges, no result depends on the moment at which something expires.
            string[] avoided = ["--avoid", "past_expiration", "--avoid", "short_retention", "--avoid", "short_timeout"];
            var run = await RunAsync(NativeBuild.PathOf("compare"), ["--seeds", "2", "--calls", "60", .. avoided, library]);
            Assert.Equal((0, ""), (run.ExitCode, run.Error));
            var path = Path.Combine(cluster.Directory, name);
            await File.WriteAllTextAsync(path, run.Out);
            return path;
        }
    }
}
