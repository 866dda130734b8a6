using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Transport;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Processes;

/// <summary>Programs of the same machine that the remoting port is not meant for, or not all of it.</summary>
[Trait("Category", "Long")]
public sealed class StrangerSpecs
{
    private static readonly string[] Vital =
    [
        "/user", "/user/checkpoint", "/user/checkpoint/agent", "/user/checkpoint/sessions", "/user/checkpoint/sessions/*", "/user/checkpoint/door",
        "/system/receptionist", "/system/cluster/core/daemon", "/user/checkpoint-admission", "/system/distributedPubSubMediator",
        "/system/sharding/checkpoint-entities", "/system/sharding/checkpoint-entitiesCoordinator",
    ];

    [Fact(DisplayName = "Who does not know the secret reaches nothing by the port, and who knows it as a client only door and session: orders to stop, to whomever, stop nobody")]
    public async Task Orders_to_stop()
    {
        await using var cluster = HostCluster.Of(1);
        var host = (await cluster.StartAllAsync())[0];
        await using var application = await Application.AtAsync(host);
        await using var handle = await application.OpenAsync(Name("kept"), Attributes());
        await handle.CreateSectionAsync(Section(1), "before"u8.ToArray());
        await using var outsider = RemoteSystem.OfOwn();
        await using var other = RemoteSystem.OfOwn($"secret-file = \"{TestSecret.File}\", role = client");

        foreach (var system in new[] { outsider, other })
            foreach (var path in Vital)
                Stop(system.System, host, path);

        await host.LineAsync("refusal", line => line.Contains("was refused: the other side gives no proof of the secret", StringComparison.Ordinal));
        foreach (var path in Vital.Where(path => !path.Contains('*')))
            await host.LineAsync($"drop at {path}", line => line.Contains($"to '{path}' was dropped: a client may not send that (serializer 16", StringComparison.Ordinal));
        await handle.OverwriteAsync(Section(1), "after"u8.ToArray());
        Assert.Equal("after"u8.ToArray(), (await handle.ReadAsync(Section(1))).ToArray());
        host.Term();
        Assert.True(await host.ExitCodeAsync() == ExitCode.Left, host.Tail());
    }

    [Fact(DisplayName = "An application's node that knows the secret becomes a member of the hosts' cluster, and its orders to stop hosts' actors stop nobody")]
    public async Task Member()
    {
        await using var cluster = HostCluster.Of(1);
        var host = (await cluster.StartAllAsync())[0];
        await using var application = await Application.AtAsync(host);
        using var member = ActorSystem.Create("checkpoint", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = cluster
              cluster.roles = ["application"]
              cluster.seed-nodes = ["akka.tcp://checkpoint@{{host.Address}}"]
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              remote.enabled-transports = ["akka.remote.checkpoint-tcp"]
              remote.checkpoint-tcp {
                transport-class = "Checkpoint.Transport.SocketTransport, Checkpoint.Transport"
                hostname = "127.0.0.1"
                secret-file = "{{TestSecret.File}}"
                role = member
              }
            }
            """));
        var up = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var own = Akka.Cluster.Cluster.Get(member);
        own.RegisterOnMemberUp(up.SetResult);
        await up.Task.WaitAsync(HostUnderTest.Patience);

        foreach (var path in Vital)
            Stop(member, host, path);
        await host.LineAsync("drop", line => line.Contains("to '/user/checkpoint/agent' was dropped: a member may not send that (serializer 16", StringComparison.Ordinal));
        await host.LineAsync("drop", line => line.Contains("to '/system/cluster/core/daemon' was dropped: a member may not send that (serializer 16", StringComparison.Ordinal));
        await using var with = await application.OpenAsync(Name("with"), Attributes());
        await own.LeaveAsync().WaitAsync(HostUnderTest.Patience);
        await using var without = await application.OpenAsync(Name("without"), Attributes());
        Assert.False(host.HasEnded, host.Tail());
    }

    [Fact(DisplayName = "The secret's file is for its owner and its group")]
    public void Mode_of_the_secret() =>
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead, File.GetUnixFileMode(TestSecret.File));

    [NeedsFact(NeedsFactAttribute.Root, "setpriv", DisplayName = "A user outside the group cannot read the secret")]
    public async Task Another_user()
    {
        var cat = await Process.RunAndCaptureTextAsync(
            "setpriv", ["--reuid", OtherUser.Id, "--clear-groups", "--regid", OtherUser.Id, "cat", TestSecret.File]);

        Assert.Equal("", cat.StandardOutput);
        Assert.Contains("Permission denied", cat.StandardError, StringComparison.Ordinal);
    }

    private static void Stop(ActorSystem system, HostUnderTest host, string path)
    {
        var whole = $"akka.tcp://checkpoint@{host.Address}{path}";
        system.ActorSelection(whole).Tell(PoisonPill.Instance);
        if (!path.Contains('*'))
            ((ExtendedActorSystem)system).Provider.ResolveActorRef(whole).Tell(PoisonPill.Instance);
    }
}
