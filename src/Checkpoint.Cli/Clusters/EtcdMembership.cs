using System.Globalization;
using System.Text.Json.Nodes;

namespace Checkpoint.Cli.Clusters;

/// <summary>Reads and changes etcd's members through the other machines.</summary>
internal sealed class EtcdMembership(ILocalSystem local, Bundle bundle)
{
    /// <summary>etcd refuses a change until its members have been connected for 5 s.</summary>
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(30);

    /// <summary>A leader exchanges heartbeats with each member ten times per second.</summary>
    private static readonly TimeSpan ListeningTime = TimeSpan.FromSeconds(2);

    private readonly string _ownUrl = ClusterMachine.PeerUrlOf(bundle.Machine.Name);

    public IReadOnlyList<string> Others { get; } = [.. bundle.Cluster.EtcdMachines().Select(other => other.Name).Except([bundle.Machine.Name])];

    public Task<EtcdAnswer> StatusAsync(string machine, EtcdCredentials credentials) =>
        local.AskEtcdAsync($"{ClusterMachine.ClientUrlOf(machine)}/v3/maintenance/status", [], credentials);

    public async Task<bool> HasLeaderAsync(string machine) => HasLeader(await StatusAsync(machine, bundle.Credentials));

    /// <summary>A learner follows the leader too, but does not count for a quorum.</summary>
    public async Task<bool> IsWorkingVoterAsync(string machine) =>
        await StatusAsync(machine, bundle.Credentials) is var status && HasLeader(status) && !IsLearner(status);

    /// <summary>A member that starts again with an empty disk has forgotten its votes, so it must be replaced.</summary>
    public async Task RequireFirstStartAsync()
    {
        var lists = await Task.WhenAll(Others.Select(ListAsync));
        if (lists.OfType<List<Member>>().Any(members => !members.Exists(member => member.PeerUrl == _ownUrl && !member.HasRun)))
            throw InstallPlan.Refusal(
                $"the cluster's etcd has known another {bundle.Machine.Name}, whose data is not here",
                $"if that machine or its disk is lost, use a bundle of 'checkpoint cluster replace DIR {bundle.Machine.Name}'");
    }

    /// <returns>The machine through which this one can join, and what that will do.</returns>
    public async Task<(string Contact, string Text)> PlanJoinAsync()
    {
        var answers = Others.Zip(await Task.WhenAll(Others.Select(other => StatusAsync(other, bundle.Credentials)))).ToList();

        // A learner answers no question about the members.
        var (contact, status) = answers.OrderBy(one => (IsLearner(one.Second), !HasLeader(one.Second), one.Second.Body is null)).First();
        var members = status.Body is null ? null : await ListAsync(contact);

        // Release 0.7 added voters, so its interrupted installation can have left a cluster of one without a quorum.
        if (members is null || !(HasLeader(status) || IsJoined(members)))
        {
            var reasons = answers.Select(one => $"{one.First}: {(one.Second.Body is null ? one.Second.Failure : "no leader")}");
            throw InstallPlan.Refusal(
                $"etcd has no quorum, or cannot be reached ({string.Join("; ", reasons)})",
                "check the other machines and the network. If most or all machines are lost for good, see TROUBLESHOOTING.md");
        }

        if (!IsJoined(members) && members.Find(member => member.IsLearner && !IsObsolete(member)) is { } learner)
        {
            var machine = new Uri(learner.PeerUrl).Host;
            throw InstallPlan.Refusal(
                $"the installation of {machine} has not ended, and etcd takes one new member at a time",
                $"repeat 'checkpoint cluster install' on {machine}, or replace that machine first. Then repeat this command");
        }

        foreach (var obsolete in members.Where(IsObsolete))
            await RequireStoppedAsync(
                obsolete, $"{status.Body!["leader"]}" == obsolete.Id ? contact : LeaderOf(members, status) ?? contact);
        var removals = members.Where(IsObsolete).Select(member => $"remove etcd's member {member.PeerUrl}, and ");
        return (contact, $"{string.Concat(removals)}add this machine to etcd");
    }

    /// <summary>Reads the members before each change, so a change with an unknown outcome is not made twice.</summary>
    /// <returns>All members as NAME=URL.</returns>
    public async Task<IReadOnlyList<string>> JoinAsync(string contact)
    {
        var started = local.Clock.GetTimestamp();
        var failure = $"{contact} does not answer";
        while (local.Clock.GetElapsedTime(started) < ChangeTimeout)
        {
            var members = await ListAsync(contact);
            if (members is not null && IsJoined(members))
                return [.. members.Select(member => $"{(member.PeerUrl == _ownUrl ? bundle.Machine.Node : member.Name ?? member.Id)}={member.PeerUrl}")];
            if (members is not null)
            {
                var answer = members.Find(IsObsolete) is { } obsolete
                    ? await AskAsync(contact, "remove", new() { ["ID"] = obsolete.Id })
                    : await AskAsync(contact, "add", new() { ["peerURLs"] = new JsonArray(JsonValue.Create(_ownUrl)), ["isLearner"] = true });
                failure = answer.Body is null ? answer.Failure : failure;
            }

            await local.PauseAsync();
        }

        throw new CliFailure(
            ExitCode.Refused,
            $"etcd's members cannot be changed: {failure}",
            "all other members must run. Start them, or remove one that is lost for good with 'etcdctl member remove'. Then repeat this command");
    }

    /// <summary>A new member has no vote until it has caught up, so one that cannot be reached costs no quorum.</summary>
    /// <returns>Whether this machine's member was found to have its vote.</returns>
    public async Task<bool> TryPromoteAsync()
    {
        foreach (var other in Others.Prepend(bundle.Machine.Name))
        {
            var members = await ListAsync(other);
            if (members?.Find(member => member.PeerUrl == _ownUrl) is not { } own)
                continue;
            if (own.IsLearner)
                await AskAsync(other, "promote", new() { ["ID"] = own.Id });
            return !own.IsLearner;
        }

        return false;
    }

    /// <summary>
    /// A member runs if another one goes on receiving bytes from it. Its connections say nothing, because etcd 3.5 keeps them for minutes
    /// after a power cut. Its name is not asked either, because on a successor of the same name that may lead to the successor itself.
    /// </summary>
    /// <param name="witness">The leader, or another member if this one is the leader. Two followers exchange nothing.</param>
    private async Task RequireStoppedAsync(Member member, string witness)
    {
        var before = await BytesFromAsync(member, witness);
        var started = local.Clock.GetTimestamp();
        while (local.Clock.GetElapsedTime(started) < ListeningTime)
            await local.PauseAsync();
        if (await BytesFromAsync(member, witness) != before)
            throw InstallPlan.Refusal(
                $"{new Uri(member.PeerUrl).Host} is to be replaced, and its etcd still runs",
                "if it is the right machine, shut it down first. If this one takes its name, also change DNS for the other machines");
    }

    /// <returns>The line of the counter; null if no byte has ever come.</returns>
    private async Task<string?> BytesFromAsync(Member member, string witness)
    {
        var metrics = await local.ReadEtcdMetricsAsync($"{ClusterMachine.ClientUrlOf(witness)}/metrics", bundle.Credentials)
            ?? throw InstallPlan.Refusal(
                $"{witness} does not say whether the member {member.PeerUrl} still runs", "check its etcd and the network");
        var counter = $"etcd_network_peer_received_bytes_total{{From=\"{ulong.Parse(member.Id, CultureInfo.InvariantCulture):x}\"}}";
        return metrics.Split('\n').FirstOrDefault(line => line.StartsWith(counter, StringComparison.Ordinal));
    }

    private static string? LeaderOf(List<Member> members, EtcdAnswer status) =>
        members.Find(member => member.Id == $"{status.Body!["leader"]}") is { } leader ? new Uri(leader.PeerUrl).Host : null;

    private static bool IsLearner(EtcdAnswer status) => status.Body?["isLearner"]?.GetValue<bool>() == true;

    private static bool HasLeader(EtcdAnswer status) => status.Body?["leader"]?.ToString() is not (null or "0");

    private bool IsJoined(List<Member> members) => !members.Exists(IsObsolete) && members.Exists(member => member.PeerUrl == _ownUrl);

    private bool IsObsolete(Member member) =>
        member.PeerUrl == _ownUrl ? member.Name is not null : bundle.Cluster.Retired.Select(ClusterMachine.PeerUrlOf).Contains(member.PeerUrl);

    private async Task<List<Member>?> ListAsync(string machine)
    {
        var answer = await AskAsync(machine, "list", []);
        return answer.Body?["members"]?.AsArray()
            .Select(one => new Member($"{one!["ID"]}", one["name"]?.ToString(), $"{one["peerURLs"]?[0]}", HasRun: one["clientURLs"] is not null)
            {
                IsLearner = one["isLearner"]?.GetValue<bool>() == true,
            })
            .ToList();
    }

    private Task<EtcdAnswer> AskAsync(string machine, string call, JsonObject request) =>
        local.AskEtcdAsync($"{ClusterMachine.ClientUrlOf(machine)}/v3/cluster/member/{call}", request, bundle.Credentials);

    /// <param name="Name">Null for one that was added and has not started.</param>
    private sealed record Member(string Id, string? Name, string PeerUrl, bool HasRun)
    {
        public bool IsLearner { get; init; }
    }
}
