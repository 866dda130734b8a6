using Checkpoint.Trials.Upgrades;

namespace Checkpoint.Trials.Commands;

/// <summary>The steps of a set-up that several trials share.</summary>
internal static class Steps
{
    public const string BuildHost = "prepare checkpointd";
    public const string BuildHostAndTool = "prepare checkpointd checkpoint";
    public const string BuildWriter = "build_c Writers/writer.c";
    public const string BuildCaller = "build_c Faults/caller.c";
    public const string BuildHotStandby = "build_c Carrier/call_active.c Carrier/call_standby.c";
    public const string HostCertificate = "issue node IP:127.0.0.1";
    public const string ClientCertificate = "issue peer IP:127.0.0.1";
    public const string NeedEtcd = "need etcd-server etcd";
    public const string NeedFirewall = "need nftables nft";
    public const string NeedDelay = "need_delay";
    public const string NeedRedisBenchmark = "need redis-tools redis-benchmark";
    public const string RunTrial = "run_trial";
    public const string UseEarlierRelease = $"use_release {EarlierRelease.Commit}";

    public static string LinkServer(TrialOptions options) => options.Has("server") ? $"link_redis {options.Text("server")}" : "link_redis";

    public static string[] If(bool condition, params string[] steps) => condition ? steps : [];
}
