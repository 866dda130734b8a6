using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;
using Checkpoint.Trials.Commands;

namespace Checkpoint.Tests.Trials;

/// <summary>The command line of run.sh. No trial is started here.</summary>
public sealed class TrialCommandTests
{
    [Fact(DisplayName = "The help lists every trial")]
    public async Task Help()
    {
        var run = await RunAsync("--help");

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.All(TrialCommands.All, trial => Assert.Contains($"\n  {trial.Name} ", run.Out, StringComparison.Ordinal));
    }

    [Theory(DisplayName = "A wrong command line exits with 2 and names the cause")]
    [InlineData("flauts", "flauts")]
    [InlineData("redis --minutes 3", "--minutes")]
    [InlineData("relays --relays 1", "--relays needs a number from 2")]
    [InlineData("kill --rounds many", "--rounds needs a number")]
    [InlineData("faults --no-fsync", "--no-fsync needs --store")]
    [Trait("Category", "Long")]
    public async Task Wrong(string words, string cause)
    {
        var run = await RunAsync(words.Split(' '));

        Assert.Equal((2, ""), (run.ExitCode, run.Out));
        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A trial gets its defaults, the last value of a repeated option, and text as text")]
    public void Options()
    {
        var plan = TrialCommands.Plan(["faults", "--each", "1", "--each", "2", "--kinds", "it's $HOME", "--etcd", "--seed", "7"], TextWriter.Null);

        Assert.Equal(@"run_trial faults --minutes 10 --each 2 --kinds 'it'\''s $HOME' --nodes 3 --profile default --etcd on --seed 7", plan[^1]);
    }

    [Fact(DisplayName = "Every step of every trial's default set-up is a function in lib/")]
    public void Steps()
    {
        var library = string.Concat(Repository.Files
            .Where(file => file.StartsWith("tools/Checkpoint.Trials/lib/", StringComparison.Ordinal))
            .Select(Repository.Read));

        var called = TrialCommands.All.SelectMany(trial => TrialCommands.Plan([trial.Name], TextWriter.Null)).Select(line => line.Split(' ')[0]);

        Assert.All(called.Except(["echo", "unset"]), name => Assert.Contains($"\n{name}() {{", library, StringComparison.Ordinal));
    }

    private static Task<NativeRun> RunAsync(params string[] words) => NativeRun.OfAsync(
        Repository.PathOf("tools/Checkpoint.Trials/run.sh"),
        words,
        socket: "",
        TimeSpan.FromMinutes(1),
        ("CHECKPOINT_TRIAL_PROGRAMS", AppContext.BaseDirectory));
}
