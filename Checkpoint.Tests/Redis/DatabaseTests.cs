using System.Net;
using System.Text;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Redis;

/// <summary>Against a host that has every key, expired but not yet deleted, and answers commits as each test says.</summary>
public sealed class DatabaseTests
{
    [Fact(DisplayName = "DEL of an expired key still deletes it, so that an extension through another host cannot bring it back")]
    public async Task Expired()
    {
        var host = new ScriptedHost(AisStatus.Ok);

        Assert.Equal(new Reply.Number(0), await RunAsync(host, "del k"));

        Assert.Equal(new ContentOp.DeleteSection("k"), Assert.Single(Assert.Single(host.Commits).Changes));
    }

    [Theory(DisplayName = "Only a conflict is repeated, and not without end; TRYAGAIN is said only if nothing was applied")]
    [InlineData(AisStatus.Timeout, "ERR outcome unknown", 1)]
    [InlineData(AisStatus.Unavailable, "ERR outcome unknown", 1)]
    [InlineData(AisStatus.TryAgain, "TRYAGAIN", 1)]
    [InlineData(AisStatus.NoMemory, "OOM", 1)]
    [InlineData(AisStatus.FailedOperation, "TRYAGAIN", 100)]
    public async Task Outcomes(AisStatus status, string error, int commits)
    {
        var host = new ScriptedHost(status);

        Assert.StartsWith(error, Assert.IsType<Reply.Error>(await RunAsync(host, "incr k")).Text);

        Assert.Equal((commits, commits > 1), (host.Commits.Count, host.Commits[^1].AsksPriority));
    }

    private static Task<Reply> RunAsync(ScriptedHost host, string command)
    {
        var words = command.Split(' ');
        var call = new Call(null!, [.. words.Select(Encoding.ASCII.GetBytes)], new("user", MayWrite: true, null!));
        return new Database(new("db", true), host, TimeSpan.FromSeconds(60), new(1), new())
            .Enqueue(new(keys => KeyCommand.All[words[0]].Run(call with { Keys = keys }), host.Clock.GetTimestamp()));
    }

    private sealed class ScriptedHost(AisStatus status) : IRedisHost, IHostSession
    {
        public List<ContentOp.Transaction> Commits { get; } = [];

        public TimeProvider Clock => TimeProvider.System;

        public int Protocol => HostProtocol.Version;

        public long InFlightMaxBytes => 1 << 20;

        public bool IsEnded { get; private set; }

        public Task<Answer> CallAsync(Command command, TimeSpan timeout)
        {
            if (command is Open open)
                return Task.FromResult(new Answer(0, AisStatus.Ok, Body: new Opened(1, default, open.Attributes!)));
            Commits.Add((ContentOp.Transaction)((Change)command).Op);
            return Task.FromResult(new Answer(0, status));
        }

        public FoundSection? TryLookup(ulong handle, SectionId id, long bytes, out long state) =>
            new(new(state = 7, 1, 0, default), default);

        public IReadOnlyList<DnsEndPoint>? Endpoints() => null;

        public bool IsSecret(ReadOnlySpan<byte> password) => false;

        public IHostSession StartSession() => this;

        public void Warn(string message) => Console.Error.WriteLine(message);

        public void Dispose() => IsEnded = true;
    }
}
