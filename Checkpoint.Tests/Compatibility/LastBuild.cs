using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Compatibility;

/// <summary>The programs of the last release. They are built from the history once, and kept in <c>.build/revisions</c>.</summary>
/// <param name="Host">The path of its checkpointd.</param>
internal sealed record LastBuild(string Host)
{
    private static readonly Lazy<Task<LastBuild>> Built = new(BuildAsync);

    public string Tool => Path.GetFullPath("../../../Checkpoint.Cli/release/checkpoint", Host);

    /// <summary>The folder of its C library.</summary>
    public string Library => Path.GetFullPath("../../../../../../Checkpoint.Native/build", Host);

    public static Task<LastBuild> GetAsync() => Built.Value;

    private static async Task<LastBuild> BuildAsync()
    {
        var build = await NativeRun.OfAsync(
            Repository.PathOf("tools/Checkpoint.Trials/run.sh"),
            ["upgrade", "--only-build"],
            socket: "",
            TimeSpan.FromMinutes(8),
            ("CHECKPOINT_TRIAL_PROGRAMS", AppContext.BaseDirectory));
        Assert.True(build.ExitCode == 0, build.Error);
        return new LastBuild(build.Out.Trim());
    }
}
