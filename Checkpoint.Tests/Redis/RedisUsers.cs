using Checkpoint.Tests.Cli;

namespace Checkpoint.Tests.Redis;

internal static class RedisUsers
{
    /// <summary>Adds or changes a user with the command line, as an operator does.</summary>
    public static async Task SetAsync(string file, string name, string password, string[] rights)
    {
        var run = await CliRun.OfAsync(["users", "set", file, name, .. rights, "--password-stdin"], password, CancellationToken.None);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
    }
}
