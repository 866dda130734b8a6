using System.Globalization;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Xunit.Abstractions;
using static Checkpoint.Protocol.SessionProtocol;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Processes;

/// <summary>Descriptors, threads and memory that run out end in an answer to who asks, never in the end of a host.</summary>
[Trait("Runs", "Alone")] // Near its heap limit a host collects garbage most of the time, and needs a core to answer in time.
[Trait("Category", "Long")]
public sealed class ProcessLimitSpecs(ITestOutputHelper output)
{
    private readonly List<SocketClient> _clients = [];

    [Fact(DisplayName = "clients-max and memory-max that are set and cannot be had: exit 2 with a line each that names key, value and limit")]
    public async Task Set_too_high()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Launcher = ["prlimit", "--nofile=600:600", "--data=805306368"];
        var host = cluster.Start(0, "checkpoint.gateway.clients-max=512", "checkpoint.replication.memory-max=1GiB");

        Assert.Equal(ExitCode.BadConfiguration, await host.ExitCodeAsync());
        Assert.Equal("checkpointd: 2 error(s) in the configuration:", host.Log[0]);
        Assert.StartsWith("  checkpoint.gateway.clients-max = 512, must be at most 108: RLIMIT_NOFILE = 600 (", host.Log[1], StringComparison.Ordinal);
        Assert.StartsWith("  checkpoint.replication.memory-max = 1073741824, must be at most ", host.Log[2], StringComparison.Ordinal);
        Assert.Contains("RLIMIT_DATA = 805306368", host.Log[2], StringComparison.Ordinal);
        Assert.Equal(3, host.Log.Count);
    }

    [Fact(DisplayName = "600 descriptors: the default clients-max is lowered and said; when none is left clients get NO_RESOURCES, those that are there go on, and it is over when there are some again")]
    public async Task Descriptors()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Launcher = ["prlimit", "--nofile=300:600"]; // The runtime raises the soft limit to the hard one.
        var host = (await cluster.StartAllAsync())[0];
        Assert.Contains(host.Log, line => line.Contains("checkpoint.gateway.clients-max is lowered from its default 512 to 108: RLIMIT_NOFILE = 600", StringComparison.Ordinal));
        var first = await ConnectAsync(cluster);
        var limits = Assert.IsType<NodeLimits>((await first.AskAsync(new GetNodeLimits())).Body);
        Assert.Equal(new LimitRow("checkpoint.gateway.clients-max", 512, 108, "RLIMIT_NOFILE = 600"), limits.Rows[0]);

        // Not one: what the first checkpoint needs of the runtime is loaded by now.
        RunningLimits.Set(host, "--nofile=3:600");
        await first.ServedAsync(Name("limit"));

        // The limit itself: nothing above what is open now, so that the holes below it are soon filled.
        RunningLimits.Set(host, $"--nofile={HighestDescriptor(host) + 1}:600");
        Assert.Equal(AisStatus.NoResources, (await RefusedAsync(cluster)).Status); // For its connection, or for its thread, which takes some too.
        await first.ServedAsync(Name("limit"));
        RunningLimits.Set(host, "--nofile=600:600");
        Assert.InRange(await ConnectManyAsync(cluster, 120), 13, 120);
        await first.ServedAsync(Name("limit"));
        Assert.InRange(host.Log.Count(line => line.Contains("could not be accepted", StringComparison.Ordinal)), 0, 2);
        await LeaveAsync(host);
    }

    [ControlGroupFact("pids", DisplayName = "No thread is left: clients come and are served, one whose large request needs a thread is cut off, and it is over when there are some again")]
    public async Task Threads()
    {
        using var group = new ControlGroup("pids", "pids.max", 200);
        await using var cluster = HostCluster.Of(1);
        cluster.Launcher = group.Launcher;
        var host = (await cluster.StartAllAsync())[0];
        Assert.Contains(host.Log, line => line.Contains("checkpoint.gateway.clients-max is lowered from its default 512 to 36: the control group's pids.max = 200", StringComparison.Ordinal));
        var first = await ConnectAsync(cluster);
        await first.ServedAsync(Name("limit"));
        // The runtime's pool has all that it may ever have: one that it could not start would end the host.
        Assert.Equal(32, Directory.EnumerateDirectories($"/proc/{host.Pid}/task").Count(thread => ThreadName(thread) == ".NET TP Worker\n"));

        group.Set("pids.max", 1); // No more than there are.
        var second = await ConnectAsync(cluster);
        await second.ServedAsync(Name("limit"));
        await Assert.ThrowsAnyAsync<IOException>(() => WriteLargeAsync(second));
        await first.ServedAsync(Name("limit"));
        group.Set("pids.max", 200);
        var handle = await WriteLargeAsync(first);
        await Eventually.TrueAsync("small reads need no thread of their own", async () =>
        {
            await first.OkAsync(new Read(handle, [new ReadElement(Section(1), 0, 1)]));
            return !Directory.EnumerateDirectories($"/proc/{host.Pid}/task").Any(thread => ThreadName(thread).StartsWith("gateway ", StringComparison.Ordinal));
        });
        await LeaveAsync(host);
    }

    [Theory(DisplayName = "Content grows beyond a heap limit of 256 MiB, until memory-max: growth ends in NO_RESOURCES or NO_MEMORY, everything else goes on")]
    [InlineData(256 << 10)]
    [InlineData(16 << 20)]
    public async Task Heap_limit(int step)
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Variables["DOTNET_GCHeapHardLimit"] = (256 << 20).ToString("x", CultureInfo.InvariantCulture);
        var host = await cluster.RunAsync(0, "checkpoint.replication.memory-max=320MiB");
        await GrowAsync(cluster, step);
        Assert.DoesNotContain(host.Log, line => line.Contains("NO_MEMORY", StringComparison.Ordinal));
        await LeaveAsync(host);
    }

    [Fact(DisplayName = "The same with 700 MB of RLIMIT_DATA, which the runtime knows nothing of")]
    public async Task Memory_of_the_process()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Launcher = ["prlimit", "--data=700000000"];
        var host = (await cluster.StartAllAsync())[0];
        Assert.Contains(host.Log, line => line.Contains("checkpoint.replication.memory-max is lowered", StringComparison.Ordinal));
        await GrowAsync(cluster, 4 << 20);
        await LeaveAsync(host);
    }

    [ControlGroupFact("memory", DisplayName = "The same in a control group of 640 MiB")]
    public async Task Memory_of_the_group()
    {
        using var group = new ControlGroup("memory", "memory.limit_in_bytes", 640L << 20);
        await using var cluster = HostCluster.Of(1);
        cluster.Launcher = group.Launcher;
        var host = (await cluster.StartAllAsync())[0];
        Assert.Contains(host.Log, line => line.Contains("checkpoint.replication.memory-max is lowered", StringComparison.Ordinal));
        await GrowAsync(cluster, 4 << 20);
        output.WriteLine($"at most {group.Get("memory.max_usage_in_bytes") >> 20} MiB");
        await LeaveAsync(host);
    }

    [Fact(DisplayName = "Clients open as much as they can until the heap is nearly full: NO_MEMORY, and everything else goes on; what they close is room again")]
    [Trait("Category", "Release")]
    public async Task Handles()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Variables["DOTNET_GCHeapHardLimit"] = (248 << 20).ToString("x", CultureInfo.InvariantCulture);
        var host = cluster.Start(0, "checkpoint.replication.memory-max=16MiB", "checkpoint.sessions.in-flight-node-max=2MiB",
            "checkpoint.sessions.in-flight-max=1MiB", "checkpoint.sessions.handles-max=1000000");
        await host.ReadyAsync();
        var first = await ConnectAsync(cluster);
        var name = Name("limit");
        var handle = await first.OpenAsync(name);
        await first.OkAsync(new Change(handle, new ContentOp.CreateSection(Section(1), AisTime.End, new byte[100])));

        var greedy = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => ConnectAsync(cluster)));
        var names = Enumerable.Range(0, 100).Select(_ => Name("greedy")).ToArray();
        foreach (var greed in names)
            await first.OpenAsync(greed);
        var opened = await Task.WhenAll(greedy.Select((client, i) => OpenUntilRefusedAsync(client, names[(10 * i)..(10 * (i + 1))])));
        output.WriteLine($"{opened.Sum(client => client.Handles)} handles");
        // The host admits opens again once it has collected its garbage, so a client may miss the refusals that stop the others.
        Assert.Contains(opened, client => client.WasRefused);
        await first.OkAsync(new Change(handle, new ContentOp.Overwrite(Section(1), new byte[100])));
        Assert.Equal(100, await first.ReadLengthAsync(handle, 1));
        foreach (var client in greedy)
            await client.DisposeAsync();
        await Eventually.TrueAsync("there is room again", async () =>
            (await first.AskAsync(new Open(name, OpenFlags.Read, null))).Status == AisStatus.Ok);
        await LeaveAsync(host);
    }

    /// <returns>How many it got before the host had no memory for more, or its checkpoints were full.</returns>
    private static async Task<(int Handles, bool WasRefused)> OpenUntilRefusedAsync(SocketClient client, CheckpointName[] names)
    {
        var count = 0;
        foreach (var name in names)
        {
            for (var i = 0; i < 8; i++) // One checkpoint takes 8,192 openers.
            {
                var answers = await Task.WhenAll(Enumerable.Range(0, 1_000).Select(_ => client.AskAsync(new Open(name, OpenFlags.Read, null))));
                Assert.All(answers, answer => Assert.Contains(answer.Status, new[] { AisStatus.Ok, AisStatus.NoMemory }));
                count += answers.Count(answer => answer.Status == AisStatus.Ok);
                if (answers.Any(answer => answer.Status != AisStatus.Ok))
                    return (count, true);
            }
        }

        return (count, false);
    }

    private async Task GrowAsync(HostCluster cluster, int step)
    {
        var client = await ConnectAsync(cluster);
        var handle = await client.OpenAsync(Name("limit"));
        var status = AisStatus.Ok;
        var sections = 0;
        for (; status == AisStatus.Ok && sections < 4_096; sections++)
            status = (await client.AskAsync(new Change(handle, new ContentOp.CreateSection(Section(sections), AisTime.End, new byte[step])))).Status;
        output.WriteLine($"{sections} sections of {step} bytes, then {status}");
        Assert.True(status is AisStatus.NoResources or AisStatus.NoMemory, $"{status} after {sections} sections of {step} bytes");

        await client.OkAsync(new Change(handle, new ContentOp.Overwrite(Section(0), new byte[step])));
        Assert.Equal(step, await client.ReadLengthAsync(handle, 0));
        for (var i = 0; i < sections - 1; i++)
            await client.OkAsync(new Change(handle, new ContentOp.DeleteSection(Section(i))));
        await Eventually.TrueAsync("there is room again", async () =>
            (await client.AskAsync(new Change(handle, new ContentOp.CreateSection(Section(0), AisTime.End, new byte[step])))).Status == AisStatus.Ok);
    }

    /// <returns>How many were refused, with NO_RESOURCES.</returns>
    private async Task<int> ConnectManyAsync(HostCluster cluster, int count)
    {
        var refused = 0;
        for (var i = 0; i < count; i++)
        {
            try
            {
                await ConnectAsync(cluster);
            }
            catch (GatewayRefusedException e)
            {
                Assert.Equal(AisStatus.NoResources, e.Status);
                refused++;
            }
        }

        return refused;
    }

    /// <returns>The checkpoint.</returns>
    private static async Task<ulong> WriteLargeAsync(SocketClient client)
    {
        var handle = await client.OpenAsync(Name("large"));
        await client.OkAsync(new Change(handle, new ContentOp.CreateSection(Section(1), AisTime.End, new byte[1 << 20])));
        return handle;
    }

    private static string ThreadName(string thread)
    {
        try
        {
            return File.ReadAllText(Path.Combine(thread, "comm"));
        }
        catch (IOException)
        {
            return ""; // It has ended meanwhile.
        }
    }

    /// <summary>Connects until the host takes no more.</summary>
    private async Task<GatewayRefusedException> RefusedAsync(HostCluster cluster)
    {
        for (var left = 100; left > 0; left--)
        {
            try
            {
                await ConnectAsync(cluster);
            }
            catch (GatewayRefusedException refused)
            {
                return refused;
            }
        }

        throw new Xunit.Sdk.XunitException("100 clients more were taken");
    }

    private static int HighestDescriptor(HostUnderTest host) =>
        Directory.EnumerateFileSystemEntries($"/proc/{host.Pid}/fd").Max(path => int.Parse(Path.GetFileName(path), System.Globalization.CultureInfo.InvariantCulture));

    private static async Task LeaveAsync(HostUnderTest host)
    {
        host.Term();
        Assert.True(await host.ExitCodeAsync() == ExitCode.Left, host.Tail());
    }

    private async Task<SocketClient> ConnectAsync(HostCluster cluster)
    {
        var client = await SocketClient.ConnectAsync(cluster);
        _clients.Add(client);
        return client;
    }
}
