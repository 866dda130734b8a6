using Checkpoint.Hosting;

namespace Checkpoint.Tests;

/// <summary>
/// The lease and the detection time of hosts under test. They are long, because a busy machine can stall a healthy process for seconds.
/// A killed host is noticed at once all the same, since its port is closed.
/// </summary>
public static class TestTimes
{
    public static readonly TimeSpan Default = TimeSpan.FromSeconds(20);

    /// <summary>Each is <c>key=value</c>.</summary>
    public static IReadOnlyList<string> Settings { get; } = SettingsOf(Default, Default);

    public static string Hocon { get; } = string.Join('\n', Settings);

    /// <summary>For tests whose subject is the end of a lease or the detection of a silent host. They must run alone.</summary>
    public static IReadOnlyList<string> ShortSettings(TimeSpan lease, TimeSpan detection)
    {
        RunningTests.RequireAlone();
        return SettingsOf(lease, detection);
    }

    /// <summary>Starts one host inside this process.</summary>
    public static Task<CheckpointHost> StartHostAsync() =>
        CheckpointHost.StartAsync(new CheckpointHostOptions { IsTemporary = true, Hocon = Hocon, Port = LoopbackPorts.Free(1)[0] });

    private static string[] SettingsOf(TimeSpan lease, TimeSpan detection) =>
    [
        FormattableString.Invariant($"checkpoint.replication.lease={lease.TotalMilliseconds}ms"),
        FormattableString.Invariant($"checkpoint.replication.detection={detection.TotalMilliseconds}ms"),
    ];
}
