using Akka.Actor;
using Akka.Configuration;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Journal;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Journal;

/// <summary>The specs of every journal, with the entities' rows in a real cluster and the views outside.</summary>
public abstract class RegisterJournalSpecs(IEnumerable<string> settings) : JournalSpecs(ConfigOf(settings)), IAsyncLifetime
{
    private protected TestCluster Hosts { get; private set; } = null!;

    private protected SystemRegisters Registers => SystemRegisters.Of(Sys);

    public async Task InitializeAsync()
    {
        Hosts = await TestCluster.StartAsync(1, machine: TestCluster.Default with { HoldsJournal = true, BytesMax = 1 << 20 });
        Prepare(Sys);
    }

    public virtual async Task DisposeAsync() => await Hosts.DisposeAsync();

    protected override void Prepare(ActorSystem system) =>
        SystemRegisters.Of(system).Use(Task.FromResult(Hosts.Hosts[0].Node.Services.Agent), Hosts.Hosts[0].Node.Services.Clock);

    protected override bool IsFence(Exception cause) => cause is RegisterException && cause.Message.Contains("is late", StringComparison.Ordinal);

    /// <summary>Registers have no search, and the shared specs only count the warm-up's rows.</summary>
    protected override async Task<long> RowsAsync(string persistenceIdLike) =>
        (await RowsAsync(Registers.Entities, $"warm-up-{Checkpoints}-127.0.0.1:1")).Rows.Count + (await RowsAsync(Registers.Views, $"warm-up-{Views}-127.0.0.1:1")).Rows.Count;

    private protected static async Task<RegisterRows> RowsAsync(IRegisters registers, string key) => RegisterRows.Decode(key, (await registers.ReadAsync(key)).Value);

    private static Config ConfigOf(IEnumerable<string> settings) => ConfigFor(string.Join(
        '\n', settings.Select(setting => setting.Split('=', 2)).Select(setting => setting[1].StartsWith('[') ? $"{setting[0]} = {setting[1]}" : $"{setting[0]} = \"{setting[1]}\"")));
}

/// <summary>One etcd for the class; each test has a prefix of its own.</summary>
[Trait("Category", "Long")]
public sealed class EtcdJournalSpecs(TestEtcd etcd) : RegisterJournalSpecs([.. etcd.Settings, $"checkpoint.journal.etcd.prefix=/{Guid.NewGuid()}/"]), IClassFixture<TestEtcd>
{
    [Fact(DisplayName = "Of two writes after one read the second fails; a repetition of the first one succeeds")]
    public async Task Compare_and_set()
    {
        var empty = await Registers.Views.ReadAsync("key");

        Assert.NotNull(await empty.TryReplaceAsync([1], mayExpire: false));
        Assert.Null(await empty.TryReplaceAsync([2], mayExpire: false));
        Assert.NotNull(await empty.TryReplaceAsync([1], mayExpire: false));
        Assert.Equal([1], (await Registers.Views.ReadAsync("key")).Value.ToArray());
    }

    [Fact(DisplayName = "While a member hangs a value is read and written, and the check names that member")]
    public async Task Member_hangs()
    {
        var member = (await etcd.Members.LeaderAsync(default) + 1) % etcd.Members.Count;
        etcd.Members.Send(member, Signal.Stop);
        try
        {
            Assert.NotNull(await (await Registers.Views.ReadAsync("key")).TryReplaceAsync([1], false));
            Assert.Matches(@"^a member of etcd is missing: 127\.0\.0\.1:\d+ \(no answer\)$", (await Registers.Views.CheckAsync())!.What);
        }
        finally
        {
            etcd.Members.Send(member, Signal.Cont);
        }
    }

    [Fact(DisplayName = "A host whose first endpoint is an empty etcd of its own follows the majority, and the check names that member")]
    public async Task Stray_member()
    {
        await (await Registers.Views.ReadAsync("key")).TryReplaceAsync([1], mayExpire: false);
        var own = Checkpoint.Actors.Configuration.OptionsReader.Read(Sys.Settings.Config, JournalOptions.Read).Etcd!;
        var (stray, endpoint) = await etcd.StartStrayAsync();
        using (stray)
        {
            // Without a hedge, only the first endpoint would be asked.
            var stopped = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();
            using var starting = new EtcdRegisters(own with { Endpoints = [endpoint, .. own.Endpoints.Skip(1)] }, stopped);

            Assert.Equal([1], (await starting.ReadAsync("key").WaitAsync(Processes.HostUnderTest.Patience)).Value.ToArray());
            Assert.StartsWith($"{endpoint.Authority} is not in the etcd cluster", (await starting.CheckAsync())!.What, StringComparison.Ordinal);
        }
    }

    [Fact(DisplayName = "A certificate of another authority is refused, with the reason")]
    public async Task Stranger()
    {
        var directory = Directory.CreateTempSubdirectory("ckpt-");
        using var other = new TestAuthority(directory.FullName, "other");
        var own = Checkpoint.Actors.Configuration.OptionsReader.Read(Sys.Settings.Config, JournalOptions.Read).Etcd!;
        using var stranger = new EtcdRegisters(own with { Tls = own.Tls! with { Certificate = other.Issue("host"), Key = "" } }, TimeProvider.System);
        using var doubter = new EtcdRegisters(own with { Tls = own.Tls with { Authority = other.PemFile } }, TimeProvider.System);

        var alarm = (await stranger.CheckAsync())!;
        Assert.Equal(Alarm.JournalWithoutQuorum, alarm.Kind);
        Assert.DoesNotContain("force", alarm.Advice, StringComparison.Ordinal);
        Assert.Contains("certificate", (await Assert.ThrowsAsync<RegisterException>(() => doubter.ReadAsync("key"))).Message, StringComparison.Ordinal);
        directory.Delete(recursive: true);
    }
}

[Trait("Category", "Long")]
public sealed class KubernetesJournalSpecs : RegisterJournalSpecs
{
    private readonly FakeApiServer _server;

    public KubernetesJournalSpecs()
        : this(new FakeApiServer())
    {
    }

    private KubernetesJournalSpecs(FakeApiServer server)
        : base(server.Settings) => _server = server;

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        _server.Dispose();
    }

    [Fact(DisplayName = "A rotated token is used at once, and writers of different keys in one ConfigMap all succeed")]
    public async Task Rotation()
    {
        IActorRef[] writers = [await WriterAsync("one", Views, ""), await WriterAsync("two:4711", Views, ""), await WriterAsync(new string('x', 300), Views, "")];
        _server.RotateToken();

        Array.ForEach(writers, writer => writer.Tell("a"));

        foreach (var _ in writers)
            await ExpectMsgAsync<Writer.Persisted>(Patience);
        await WriterAsync("two:4711", Views, "a");
    }

    [Theory(DisplayName = "The API server's refusal reaches the operator")]
    [InlineData(403, """{"message": "configmaps is forbidden"}""", "403 for the ConfigMap team/checkpoint-views: configmaps is forbidden")]
    [InlineData(502, "Bad Gateway", "502 for the ConfigMap team/checkpoint-views: Bad Gateway")]
    [InlineData(200, "<html>", "cannot be used")]
    public async Task Refusals(int status, string body, string told)
    {
        _server.Refusal = (status, body);

        Assert.Contains(told, (await Registers.Views.CheckAsync())!.What, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The health check needs the right to patch, and changes nothing")]
    public async Task Without_patch()
    {
        var register = await Registers.Views.ReadAsync("key");
        Assert.Null(await Registers.Views.CheckAsync());
        Assert.NotNull(await register.TryReplaceAsync([1], false));

        _server.PatchRefusal = 403;

        Assert.True((await Registers.Views.CheckAsync())?.BlocksViews);
    }

    [Fact(DisplayName = "After a 429 no request is sent for as long as the API server asks")]
    public async Task Throttling()
    {
        var clock = new FakeTimeProvider();
        using var registers = new ConfigMapRegisters(Checkpoint.Actors.Configuration.OptionsReader.Read(Sys.Settings.Config, JournalOptions.Read).Kubernetes!, clock);
        _server.Refusal = (429, "{}");
        await Assert.ThrowsAsync<RegisterException>(() => registers.ReadAsync("key"));
        _server.Refusal = null;

        await Assert.ThrowsAsync<RegisterException>(() => registers.ReadAsync("key"));
        Assert.Equal(1, _server.Requests);
        clock.Advance(TimeSpan.FromSeconds(2));
        Assert.True((await registers.ReadAsync("key")).Value.IsEmpty);
    }

    [Fact(DisplayName = "In the cluster the last row of a name that is gone expires, a name in use does not, and no operator sees the journal")]
    public async Task Expiration()
    {
        foreach (var (name, life) in (IEnumerable<(string, object)>)[("gone", NameWriter.ComeAndGo.Instance), ("used", NameWriter.Come.Instance)])
        {
            var writer = Sys.ActorOf(NameWriter.Props(name, TestActor));
            await ExpectMsgAsync<NameWriter.Recovered>(Patience);
            writer.Tell(life);
            await ExpectMsgAsync<NameWriter.Done>(Patience);
        }

        Assert.Equal(["checkpoint-nused"], await Registers.Cluster!.KeysAsync());
        Assert.Equal(4, (await RowsAsync(Registers.Entities, "checkpoint-ngone")).Highest);
        var status = await Hosts.Hosts[0].AskAsync<ReplicaAgentProtocol.AgentStatus>(new ReplicaAgentProtocol.GetAgentStatus(1));
        Assert.Equal((0, 0), (status.Count, status.Incarnations.Count));
    }

    [Fact(DisplayName = "J3: a full cluster takes no new name, and goes on writing the rows of the others")]
    public async Task Full()
    {
        var writer = await WriterAsync("old", Checkpoints, "");
        writer.Tell("a");
        await ExpectMsgAsync<Writer.Persisted>(Patience);
        var refused = await Assert.ThrowsAsync<RegisterException>(async () =>
        {
            for (var name = 0; name < 1000; name++)
                await (await Registers.Entities.ReadAsync($"{name}")).TryReplaceAsync(new byte[10_000], mayExpire: false);
        });
        Assert.True(refused.IsUnwritten, refused.Message);
        Assert.Equal(AisStatus.NoResources, Assert.IsType<CheckpointException>(refused.InnerException).Status);

        writer.Tell(new string('b', 20_000));

        await ExpectMsgAsync<Writer.Persisted>(Patience);
    }
}
