using System.Text;
using Checkpoint.Protocol;
using Checkpoint.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Against a host whose key "k" has expired but is not yet deleted.</summary>
public sealed class DatabaseTests
{
    private readonly FakeRedisHost _host;

    public DatabaseTests()
    {
        var content = new FakeContent();
        content.Create("db").Put("k", default, expirationTime: 1);
        _host = new(content);
    }

    [Fact(DisplayName = "DEL of an expired key still deletes it, so that an extension through another host cannot bring it back")]
    public async Task Expired()
    {
        Assert.Equal(new Reply.Number(0), await RunAsync("del k"));

        Assert.Equal(new ContentOp.DeleteSection("k"), Assert.Single(Assert.Single(_host.Commits).Changes));
    }

    [Theory(DisplayName = "Only a conflict is repeated, and not without end; TRYAGAIN is said only if nothing was applied")]
    [InlineData(AisStatus.Timeout, "ERR outcome unknown", 1)]
    [InlineData(AisStatus.Unavailable, "ERR outcome unknown", 1)]
    [InlineData(AisStatus.TryAgain, "TRYAGAIN", 1)]
    [InlineData(AisStatus.NoMemory, "OOM", 1)]
    [InlineData(AisStatus.FailedOperation, "TRYAGAIN", 100)]
    public async Task Outcomes(AisStatus status, string error, int commits)
    {
        _host.CommitFailure = status;

        Assert.StartsWith(error, Assert.IsType<Reply.Error>(await RunAsync("incr k")).Text);

        Assert.Equal((commits, commits > 1), (_host.Commits.Count, _host.Commits.Last().AsksPriority));
    }

    private Task<Reply> RunAsync(string command)
    {
        var words = command.Split(' ');
        var call = new Call(null!, [.. words.Select(Encoding.ASCII.GetBytes)], new("user", MayWrite: true, null!));
        return new Database(new("db", true), _host, TimeSpan.FromSeconds(60), new(1), new())
            .Enqueue(new(keys => KeyCommand.All[words[0]].Run(call with { Keys = keys }), _host.Clock.GetTimestamp()));
    }
}
