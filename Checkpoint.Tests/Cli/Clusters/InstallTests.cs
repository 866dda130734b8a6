using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Checkpoint.Cli;
using Checkpoint.Cli.Clusters;
using Checkpoint.Cli.Files;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Cli.Clusters;

/// <summary>The rules of <c>cluster install</c>. three-machines.sh runs it on machines with systemd and etcd.</summary>
public sealed class InstallTests : IAsyncLifetime, IDisposable
{
    private static readonly Dictionary<string, Action<FakeMachine>> Obstacles = new()
    {
        ["does not have its address"] = machine => machine.Names["c.example"] = "192.0.2.9",
        ["that name does not resolve"] = machine => machine.Names.Remove("c.example"),
        ["b.example does not resolve"] = machine => machine.Names.Remove("b.example"),
        ["resolve to this machine"] = machine => machine.Names["b.example"] = "192.0.2.3",
        ["etcd is not-found"] = machine => machine.Units.Remove("etcd"),
        ["listens on port 6379"] = machine => machine.Ports.Add(6379),
        ["the host refuses"] = machine => machine.FailingArgument = "--check",
        ["may belong to another cluster"] = machine => machine.Put("/etc/checkpoint/node.conf", "include \"node-production.conf\""),
        ["holds data of others"] = machine => machine.ForeignKeys = 1,
        ["cannot be read"] = machine => machine.Running.Remove("127.0.0.1"),
        ["is stopped, and may hold data"] = machine => machine.Units["etcd"] = "inactive",
        ["as /etc/default/etcd shows"] = machine => machine.Put("/etc/default/etcd", "ETCD_NAME=kubernetes"),
        ["member/wal shows"] = machine => machine.Put("/var/lib/etcd/checkpoint/member/wal/0", ""),
        ["has known another c.example"] = machine => machine.Members[^1]["clientURLs"] = "https://c.example:2379",
    };

    private readonly ClusterFolder _folder = new();
    private readonly List<string> _said = [];
    private readonly List<string> _warnings = [];
    private FakeMachine _machine;

    public InstallTests() => _machine = NewMachine(hasRun: false);

    public static TheoryData<string> Reasons => [.. Obstacles.Keys];

    public Task InitializeAsync() => _folder.InitAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _folder.Dispose();

    [Fact(DisplayName = "A dry run prints the steps of the real one, which keeps the single host's store and hides the key")]
    public async Task First_installation()
    {
        _machine.Put("/var/lib/checkpoint/store.single/content.db", "older");
        var before = _machine.Files();
        await InstallAsync(isDryRun: true);
        var announced = _said[..^1];
        Assert.Equal(before, _machine.Files());
        Assert.Empty(_machine.Changes);

        await InstallAsync();

        Assert.Equal([.. announced, "c is installed, and serves."], _said);
        Assert.Equal("older", _machine.Read("/var/lib/checkpoint/store.single/content.db"));
        Assert.Equal("single", _machine.Read("/var/lib/checkpoint/store.single-2/content.db"));
        Assert.False(File.GetUnixFileMode($"{_machine.Root}/etc/checkpoint/c.example.key").HasFlag(UnixFileMode.OtherRead));
    }

    [Theory(DisplayName = "A machine that is not fit is refused before any change")]
    [MemberData(nameof(Reasons))]
    public Task Unfit_machine(string reason)
    {
        Obstacles[reason](_machine);
        return RefusesAsync(reason);
    }

    [Fact(DisplayName = "An installed machine refuses an older bundle, another machine's and another cluster's")]
    public async Task Wrong_bundles()
    {
        using var other = new ClusterFolder();
        await other.InitAsync();
        var older = _folder.BundleOf("c");
        await _folder.RunAsync("renew");
        await InstallAsync();

        await RefusesAsync("revision 1, and 2 is installed", older);
        await RefusesAsync("is for b.example, and this is c.example", _folder.BundleOf("b"));
        await RefusesAsync("belongs to another cluster", other.BundleOf("c"));
    }

    [Theory(DisplayName = "An installation that is interrupted before any of its steps, and repeated, ends like a whole one")]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task Interruptions(bool isReplacement)
    {
        if (isReplacement)
            await _folder.RunAsync("replace c");
        _machine = NewMachine(hasRun: isReplacement);
        await InstallAsync();
        var whole = _machine;

        foreach (var step in Enumerable.Range(0, _said.Count))
        {
            _machine = NewMachine(hasRun: isReplacement);
            await Assert.ThrowsAsync<OperationCanceledException>(() => InstallAsync(interruptedAt: step));
            await InstallAsync();
            Assert.Equal(whole.Files(), _machine.Files());
            Assert.Equal(whole.Units, _machine.Units);
            Assert.Equal(isReplacement ? ["1", "2", "4"] : ["1", "2", "3"], _machine.Members.Select(member => $"{member["ID"]}"));
        }
    }

    [Fact(DisplayName = "A replacement needs etcd's quorum and the end of the old machine, and starts with the members that etcd has")]
    public async Task Replacement()
    {
        await _folder.RunAsync("replace c old.example");
        await _folder.RunAsync("replace old c.example");
        _machine.Members.RemoveRange(1, 2);
        _machine.AddMember("old");
        _machine.Connected.Add("old");
        await RefusesAsync("its etcd still runs");
        _machine.Connected.Remove("old");
        _machine.HasLeader = false;
        await RefusesAsync("no quorum");
        _machine.HasLeader = true;

        await InstallAsync();

        Assert.Contains("CLUSTER=a=https://a.example:2380,c=https://c.example:2380\n", _machine.Read("/etc/default/etcd"));
        Assert.Contains("STATE=existing\n", _machine.Read("/etc/default/etcd"));
    }

    [Fact(DisplayName = "Beside the learner of an interrupted replacement, the refusal names that machine and no loss of the quorum")]
    public async Task Learner_left()
    {
        await _folder.RunAsync("replace c");
        _machine = NewMachine(hasRun: true);
        _machine.Members[0]["isLearner"] = true;

        await RefusesAsync("the installation of a.example has not ended");
    }

    [Fact(DisplayName = "A second installation beside a running one changes nothing")]
    public async Task Twice_at_once()
    {
        using var running = DirectoryLock.TryTake($"{_machine.Root}/etc");

        await RefusesAsync("another installation is running");
    }

    [Fact(DisplayName = "A renewal keeps an edited haproxy.cfg and says so, and replaces an unedited one")]
    public async Task Edited_proxy()
    {
        await _folder.RunAsync("add d.example");
        Assert.Contains("d.example", await File.ReadAllTextAsync(_folder.PathOf("haproxy.cfg")));
        await File.AppendAllTextAsync(_folder.PathOf("haproxy.cfg"), "# mine\n");

        Assert.Contains("was changed by hand", await _folder.RunAsync("renew"));
        await _folder.RunAsync("add e.example");

        Assert.EndsWith("# mine\n", await File.ReadAllTextAsync(_folder.PathOf("haproxy.cfg")));
        Assert.Contains("e.example", await File.ReadAllTextAsync(_folder.PathOf("haproxy.cfg.new")));
    }

    [Fact(DisplayName = "A renewal without the file of the Redis users says what its bundles would do")]
    public async Task Users_gone()
    {
        File.Delete(_folder.PathOf("redis-users"));

        Assert.Contains("lock all Redis clients out", await _folder.RunAsync("renew"));
    }

    [Fact(DisplayName = "The first step to a new authority can be repeated after an interruption between its two files")]
    public async Task Half_an_authority()
    {
        Directory.CreateDirectory(_folder.PathOf("authority-2"));
        File.Copy(_folder.PathOf("authority-1/authority.key"), _folder.PathOf("authority-2/authority.key"));

        await _folder.RunAsync("renew --authority-step 1");

        Assert.Equal(2, _folder.BundleOf("c").Files["authority.pem"].Split("BEGIN CERTIFICATE").Length - 1);
    }

    [Fact(DisplayName = "After the authority has expired, renew names the cause, and its advice gives valid certificates")]
    public async Task Expired_authority()
    {
        var later = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddYears(11));

        var refused = await CliRun.OfAsync(later, "cluster", "renew", _folder.PathOf());
        var advised = await CliRun.OfAsync(later, "cluster", "renew", _folder.PathOf(), "--authority-step", "1");

        Assert.Matches("(?s)authority has expired; nothing was changed.*--authority-step 1", refused.Error);
        Assert.Equal(ExitCode.Ok, advised.ExitCode);
        using var certificate = X509Certificate2.CreateFromPem(_folder.BundleOf("c").Files["c.example.pem"]);
        Assert.True(certificate.NotAfter > later.GetUtcNow().AddYears(1));
    }

    [Fact(DisplayName = "The service can enter the mirror's folder, also if an earlier installation has made it with a strict umask")]
    public async Task Strict_umask()
    {
        _machine.Names["c.example"] = "192.0.2.9";
        await _folder.RunAsync("add far.example --mirror");
        Directory.CreateDirectory($"{_machine.Root}/etc/checkpoint-mirror", (UnixFileMode)0b111_101_000);

        await InstallAsync(_folder.BundleOf("far"));

        Assert.Contains(_said, line => line.Contains("chgrp checkpoint /etc/checkpoint-mirror", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "New certificates need only a reload, and files that the operator has changed on the machine stay")]
    public async Task Renewal()
    {
        await InstallAsync();
        _machine.Put("/etc/checkpoint/node.conf", "mine");
        _machine.Put("/etc/checkpoint/redis-users", "mine");
        await _folder.RunAsync("renew");

        await InstallAsync();

        Assert.Equal(["reload checkpointd"], _machine.Changes);
        Assert.Equal(_folder.BundleOf("c").Files["c.example.pem"], _machine.Read("/etc/checkpoint/c.example.pem"));
        Assert.Equal(("mine", "mine", 2), (_machine.Read("/etc/checkpoint/node.conf"), _machine.Read("/etc/checkpoint/redis-users"), _warnings.Count));
    }

    [Theory(DisplayName = "A bundle with new users or settings is refused while a change on the machine would keep them from applying")]
    [InlineData("redis-users")]
    [InlineData("node.conf")]
    public async Task Changed_on_both_sides(string name)
    {
        await InstallAsync();
        _machine.Put($"/etc/checkpoint/{name}", "mine");
        await File.AppendAllTextAsync(_folder.PathOf(name), "\n");
        await _folder.RunAsync("renew");
        await RefusesAsync($"/etc/checkpoint/{name} was changed on this machine");
        File.Delete($"{_machine.Root}/etc/checkpoint/{name}");
        _machine.Units["checkpointd"] = "inactive";

        await InstallAsync();

        Assert.Equal(_folder.BundleOf("c").Files[name], _machine.Read($"/etc/checkpoint/{name}"));
    }

    [Fact(DisplayName = "New settings restart the host only if the cluster can spare it, also after an interruption")]
    public async Task New_settings()
    {
        await InstallAsync();
        await File.AppendAllTextAsync(_folder.PathOf("node.conf"), "akka.loglevel = debug\n");
        await _folder.RunAsync("renew");
        _machine.FailingArgument = "--expect";
        await RefusesAsync("cannot spare it");
        _machine.FailingArgument = "stop";
        await Assert.ThrowsAsync<CliFailure>(() => InstallAsync());
        _machine.FailingArgument = null;

        await InstallAsync();

        Assert.Equal(["stop checkpointd", "start checkpointd"], _machine.Changes);
        Assert.EndsWith("debug\n", _machine.Read("/etc/checkpoint/node.conf"));
    }

    [Fact(DisplayName = "A new authority restarts etcd only if a quorum stays, and no certificate is installed that the others refuse")]
    public async Task New_authority()
    {
        await InstallAsync();
        await _folder.RunAsync("renew --authority-step 1");
        _machine.Running.Remove("b.example");
        await RefusesAsync("would lose its quorum");
        _machine.Running.Add("b.example");
        await InstallAsync();
        Assert.Equal(["stop etcd", "start etcd", "reload checkpointd"], _machine.Changes);

        _machine.TrustedCertificate = _machine.Read("/etc/checkpoint/c.example.pem");
        await _folder.RunAsync("renew --authority-step 2");
        await RefusesAsync("do not work with a.example");
    }

    [Fact(DisplayName = "The removal of the old authority restarts the host to close its connections, also after an interruption")]
    public async Task Old_authority()
    {
        await InstallAsync();
        foreach (var step in new[] { 1, 2 })
        {
            await _folder.RunAsync($"renew --authority-step {step}");
            await InstallAsync();
        }

        await _folder.RunAsync("renew --authority-step 3");
        _machine.FailingArgument = "stop";
        await Assert.ThrowsAsync<CliFailure>(() => InstallAsync());
        _machine.FailingArgument = null;

        await InstallAsync();

        Assert.Equal(["stop etcd", "start etcd", "stop checkpointd", "start checkpointd"], _machine.Changes);
    }

    [Fact(DisplayName = "A renewal does not start a host whose unit the operator has disabled")]
    public async Task Disabled_unit()
    {
        await InstallAsync();
        _machine.Units["checkpointd"] = "inactive";
        _machine.UnitFileState = "disabled";
        await _folder.RunAsync("renew");

        await InstallAsync();

        Assert.Empty(_machine.Changes);
        Assert.Contains("is disabled", _said[^1]);
    }

    [Fact(DisplayName = "The first machine says that it waits for the others, also if its name has Debian's loopback address")]
    public async Task First_machine()
    {
        _machine.Names["c.example"] = "127.0.1.1";
        _machine.Running.ExceptWith(["a.example", "b.example"]);
        _machine.HostStateAfterStart = "activating";

        await InstallAsync();

        Assert.StartsWith("c is installed, and waits for etcd on a.example and b.example.", _said[^1]);
    }

    [Theory(DisplayName = "A host that does not come to serve fails the command")]
    [InlineData("failed", "has failed")]
    [InlineData("activating", "is not ready after 60 s")]
    public async Task Failed_start(string state, string message)
    {
        _machine.HostStateAfterStart = state;

        var failure = await Assert.ThrowsAsync<CliFailure>(() => InstallAsync());

        Assert.Equal(ExitCode.NotServing, failure.ExitCode);
        Assert.Contains(message, failure.Message);
    }

    [Fact(DisplayName = "A successor of the same name removes no member that runs, and gets its vote only after its start")]
    public async Task Successor_before_dns()
    {
        await _folder.RunAsync("replace c");
        _machine = NewMachine(hasRun: true);
        _machine.Names["c.example"] = "127.0.1.1";
        _machine.Connected.Add("c");
        await RefusesAsync("its etcd still runs");
        _machine.Connected.Remove("c");

        await InstallAsync();

        Assert.Equal("promote member", _machine.Changes[^1]);
        Assert.Contains("Restart=on-failure", _machine.Read("/etc/systemd/system/etcd.service.d/checkpoint.conf"));
    }

    [Fact(DisplayName = "A setting that all hosts must share is installed only on a stopped host")]
    public async Task Shared_setting()
    {
        await InstallAsync();
        await File.AppendAllTextAsync(_folder.PathOf("node.conf"), "checkpoint.replication.memory-max = 1GiB\n");
        await _folder.RunAsync("renew");
        await RefusesAsync("memory-max = 1GiB this host could not rejoin");
        _machine.Units["checkpointd"] = "inactive";

        await InstallAsync();

        Assert.Contains("start checkpointd", _machine.Changes);
    }

    [Fact(DisplayName = "A running host is not restarted with settings that cannot be compared with its own")]
    public async Task Settings_moved_away()
    {
        await InstallAsync();
        File.Delete($"{_machine.Root}/etc/checkpoint/node.conf");
        await RefusesAsync("the new ones cannot be compared");
        _machine.Units["checkpointd"] = "inactive";

        await InstallAsync();

        Assert.Contains("start checkpointd", _machine.Changes);
    }

    [Fact(DisplayName = "A directory of 0.7 is renewed although one of its old bundles is damaged")]
    public async Task Damaged_old_bundle()
    {
        await InstallAsync();
        var plan = JsonNode.Parse(await File.ReadAllTextAsync(_folder.PathOf("cluster.json")))!.AsObject();
        Assert.True(plan.Remove("issued"));
        await File.WriteAllTextAsync(_folder.PathOf("cluster.json"), plan.ToJsonString());
        await File.WriteAllTextAsync(_folder.PathOf("a.example.bundle"), "");

        await _folder.RunAsync("renew");
        await InstallAsync();

        Assert.Equal("c.example", _folder.BundleOf("c").Machine.Name);
        Assert.Equal("a.example", _folder.BundleOf("a").Machine.Name);
    }

    [Fact(DisplayName = "While a host is missing, another is restarted only at the operator's wish")]
    public async Task Missing_host()
    {
        await InstallAsync();
        await File.AppendAllTextAsync(_folder.PathOf("node.conf"), "checkpoint.replication.delay-max = 200ms\n");
        await _folder.RunAsync("renew");
        _machine.FailingArgument = "3";
        await RefusesAsync("cannot spare it");

        await InstallAsync(allowsMissing: true);

        Assert.Equal(["stop checkpointd", "start checkpointd"], _machine.Changes);
    }

    [Theory(DisplayName = "A directory from an older backup takes back no newer file, whatever its revision")]
    [InlineData("redis-users")]
    [InlineData("node.conf")]
    public async Task Older_backup(string name)
    {
        var backup = new[] { name, "cluster.json" }.ToDictionary(_folder.PathOf, file => File.ReadAllText(_folder.PathOf(file)));
        await File.AppendAllTextAsync(_folder.PathOf(name), "# newer\n");
        await _folder.RunAsync("renew");
        await InstallAsync();
        foreach (var (path, text) in backup)
            await File.WriteAllTextAsync(path, text);
        await _folder.RunAsync("renew");
        await RefusesAsync($"{name} is newer than the bundle's directory");
        await File.WriteAllTextAsync(_folder.PathOf(name), _machine.Read($"/etc/checkpoint/{name}"));
        await _folder.RunAsync("renew");

        await InstallAsync();

        Assert.EndsWith("# newer\n", _machine.Read($"/etc/checkpoint/{name}"));
    }

    [Fact(DisplayName = "A copy of the directory that has followed links founds the cluster again, also after replacements")]
    public async Task Founded_again()
    {
        await _folder.RunAsync("replace b");
        await _folder.RunAsync("replace c");
        File.Delete(_folder.PathOf("tls"));
        Directory.CreateDirectory(_folder.PathOf("tls"));
        _machine.Running.ExceptWith(["a.example", "b.example"]);
        await RefusesAsync("no quorum");
        await _folder.RunAsync("renew --found");

        await InstallAsync();

        Assert.Contains("STATE=new\n", _machine.Read("/etc/default/etcd"));
        Assert.Contains(" ipv4@c.example:6379 ", await File.ReadAllTextAsync(_folder.PathOf("haproxy.cfg")));
    }

    private FakeMachine NewMachine(bool hasRun)
    {
        var machine = new FakeMachine(Path.Combine(_folder.Parent, Path.GetRandomFileName()));
        machine.AddMember("c", hasRun);
        return machine;
    }

    private async Task RefusesAsync(string reason, Bundle? bundle = null)
    {
        var before = _machine.Files();
        var failure = await Assert.ThrowsAsync<CliFailure>(() => InstallAsync(bundle));
        Assert.Contains(reason, failure.Message);
        Assert.Equal(before, _machine.Files());
        Assert.Empty(_machine.Changes);
    }

    [Fact(DisplayName = "A mirror's bundle leaves the machine's host alone, has no users, and has a format that release 0.7 refuses")]
    public async Task Mirror()
    {
        _machine.Names["c.example"] = "192.0.2.9";
        var before = _machine.Files();
        Assert.Contains("ports 4711 and 4714", await _folder.RunAsync("add far.example --mirror"));

        await InstallAsync(_folder.BundleOf("far"));

        Assert.Equal(before, _machine.Files().Where(file => !file.StartsWith("/etc/checkpoint-mirror/", StringComparison.Ordinal)));
        Assert.Equal("active", _machine.Units["checkpoint-mirror"]);
        Assert.True(File.GetUnixFileMode($"{_machine.Root}/etc/checkpoint-mirror").HasFlag(UnixFileMode.OtherExecute));
        Assert.Contains("\"format\": 2", _machine.Read("/etc/checkpoint-mirror/bundle.json"));
        Assert.DoesNotContain("redis-users", _folder.BundleOf("far").Files.Keys);
        Assert.Contains("checkpoint mirror forget far", await _folder.RunAsync("remove far"));
        Assert.Null(_folder.BundleOf("a").Cluster.Mirrors);
    }

    private Task InstallAsync(Bundle? bundle = null, bool isDryRun = false, int interruptedAt = -1, bool allowsMissing = false)
    {
        _said.Clear();
        _machine.Changes.Clear();
        return new Installer(_machine, "checkpoint", TimeSpan.FromMinutes(1), Say, _warnings.Add)
            .RunAsync(bundle ?? _folder.BundleOf("c"), isDryRun, allowsMissing);

        void Say(string line) => _said.Add(_said.Count == interruptedAt ? throw new OperationCanceledException() : line);
    }
}
