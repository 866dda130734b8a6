using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.RefusalCauses;

/// <summary>A host states the cause with another sentence, or the sentence of 0.10 with no cause. Only the cause decides.</summary>
public sealed class RewordingTests
{
    private const string Reworded = "in other words";

    [Theory(DisplayName = "The advice of drain follows the cause, which only for a host of 0.10 comes from the sentence")]
    [InlineData(Reworded, true, true, "repair the journal first")]
    [InlineData(Alarm.NoViewText, true, false, "add --yes to destroy it")]
    [InlineData(Alarm.NoViewText, false, false, "repair the journal first")]
    public async Task Drain(string reason, bool isStated, bool hasCause, string advice)
    {
        var refusal = Refusal(AisStatus.BadOperation, reason, hasCause ? RefusalCause.NoView : RefusalCause.None);
        await using var host = HostRefusing<SessionProtocol.Drain>(refusal with { StatesCause = isStated });

        var run = await CliRun.OfAsync("drain", "node2", "--socket", host.Path);

        Assert.Contains(advice, run.Error, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "Only the cause says that a checkpoint was unlinked rather than lost")]
    [InlineData(Reworded, true)]
    [InlineData("a was unlinked, and this handle follows its name", false)]
    public async Task Unlinked(string reason, bool hasCause)
    {
        await using var host = HostRefusing<Change>(Refusal(AisStatus.BadHandle, reason, hasCause ? RefusalCause.Unlinked : default));
        await using var client = await ConnectAsync(host);
        var named = new NamedHandle(client, () => client.OpenAsync("a").AsTask());
        var opened = named.Open();

        named.Drop(opened, await Assert.ThrowsAsync<CheckpointException>(async () => await (await opened).DeleteSectionAsync("s")));

        Assert.Equal(hasCause, named.WasUnlinked(Cli.Samples.Incarnation));
    }

    [Theory(DisplayName = "Only the cause makes the follower of a wrapped handle wait for an active replica")]
    [InlineData(Reworded, true, AisStatus.Library)]
    [InlineData("a has no active replica", false, AisStatus.NotExist)]
    public async Task No_active_replica(string reason, bool hasCause, AisStatus end)
    {
        var first = Refusal(AisStatus.NotExist, reason, hasCause ? RefusalCause.NoActiveReplica : default);
        await using var host = HostRefusing<Track>(first, Refusal(AisStatus.Library, "the second attempt", default));
        await using var client = await ConnectAsync(host);
        var wrapped = System.Reflection.DispatchProxy.Create<ICheckpoint, Wrapper>();
        ((Wrapper)wrapped).Inner = await client.OpenAsync("a");
        await using var sections = wrapped.FollowAsync().GetAsyncEnumerator();

        var refusal = await Assert.ThrowsAsync<CheckpointException>(() => sections.MoveNextAsync().AsTask());

        Assert.Equal(end, refusal.Status);
    }

    [Theory(DisplayName = "Only the cause tells a leader that its term has ended, so that it stands by again")]
    [InlineData(Reworded, true, AisStatus.Library)]
    [InlineData("the term has ended: it has", false, AisStatus.Access)]
    public async Task Term_ended(string reason, bool hasCause, AisStatus end)
    {
        var first = Refusal(AisStatus.Access, reason, hasCause ? RefusalCause.TermEnded : default);
        await using var host = HostRefusing<Open>(first, Refusal(AisStatus.Library, "the second attempt", default));
        await using var client = await ConnectAsync(host);
        var role = new ReplicatedRole(client, "a", attributes: null, (_, _, _) => Task.CompletedTask);

        var refusal = await Assert.ThrowsAsync<CheckpointException>(() => role.RunAsync(default).WaitAsync(HostUnderTest.Patience));

        Assert.Equal(end, refusal.Status);
    }

    [Fact(DisplayName = "The Redis server logs no key, however the sentence with it begins")]
    public void Redis_key()
    {
        var failure = HostException.Of(Refusal(AisStatus.NotExist, "corrupted: secret", RefusalCause.NamesSection), isChange: false);

        Assert.Equal("ERR corrupted: secret", failure.Reply.Text);
        Assert.Equal("the checkpoint has refused one of its keys (NotExist), and the client has got the reason", failure.Reply.LoggedText);
    }

    [Fact(DisplayName = "A client asks for causes before its first request in each session")]
    public void Asks()
    {
        var script = new Client.ConnectionScript();
        script.Submit(new Unlink("a"));

        script.Welcome();

        Assert.Equal(Heartbeat.WantsCauses, script.Take<Checkpoint.Client.Connection.ConnectionEffect.Send>()[0].Message);
    }

    private static Answer Refusal(AisStatus status, string reason, RefusalCause cause) =>
        new(0, status, reason) { Cause = cause, StatesCause = true };

    /// <param name="refusals">In turn, for the commands of that type. The last one stays.</param>
    private static FakeGateway HostRefusing<T>(params Answer[] refusals)
        where T : Command
    {
        var asked = 0;
        return new(request => [AnswerTo(request.Command) with { Id = request.Id }]);

        Answer AnswerTo(Command command) => command is T
            ? refusals[Math.Min(asked++, refusals.Length - 1)]
            : new(0, AisStatus.Ok, Body: command is Open ? new Opened(1, Cli.Samples.Incarnation, Cli.Samples.Attributes) : null);
    }

    private static ValueTask<CheckpointClient> ConnectAsync(FakeGateway host) =>
        CheckpointClient.ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Path });

    /// <summary>An application's wrapper, which hides that the handle is the library's.</summary>
    public class Wrapper : System.Reflection.DispatchProxy
    {
        public ICheckpoint? Inner { get; set; }

        protected override object? Invoke(System.Reflection.MethodInfo? targetMethod, object?[]? args) => targetMethod!.Invoke(Inner, args);
    }
}
