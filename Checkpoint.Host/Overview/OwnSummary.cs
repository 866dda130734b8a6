using Checkpoint.Actors;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Protocol;
using Checkpoint.Redis;

namespace Checkpoint.Host.Overview;

/// <summary>Makes this host's summary from what its metrics count anyway. The limits keep it within one frame of Akka.Remote.</summary>
internal static class OwnSummary
{
    private const int UsersMax = 100;
    private const int RefusalsMax = 32;
    private const int AlarmsMax = 16;

    /// <summary>It blocks while the agent is asked, as <see cref="HostState.Read"/> does.</summary>
    public static HostSummary Of(HostState state, NodeServices node)
    {
        var agent = state.Read().Agent;
        var whyNotReady = state.WhyNotReady();
        var calls = node.Counters.Calls.Read().ToList();
        var refusals = node.Redis.Refusals().Rows;
        var users = state.Redis is { } server ? UsersOf(server, refusals) : [];
        var alarms = (agent?.Alarms ?? []).Concat(node.Redis.Alarms()).ToList();
        var privateAlarms = alarms.Select(alarm => PublicAlarms.PrivateOf(alarm, node.Self.Address)).OfType<AlarmSummary>();
        return new()
        {
            Time = node.Clock.GetTimestamp(),
            WhyNotReady = whyNotReady is null ? null : PublicAlarms.Shortened(whyNotReady),
            Programs = node.Counters.Programs,
            Primaries = agent?.Ordered ?? 0,
            BytesUsed = agent?.BytesUsed ?? 0,
            BytesMax = agent?.BytesMax ?? 0,
            Calls = [.. Enumerable.Range(0, Durations.Bounds.Length + 1).Select(bucket => calls.Sum(call => call.Durations.Counts[bucket]))],
            FailedCalls = calls.Where(call => IsFailure(call.Code)).Sum(call => call.Durations.Counts.Sum()),
            Redis = SumOf(users),
            Users = [.. users.OrderByDescending(user => user.Connections).Take(UsersMax)],
            Refusals = [.. refusals.OrderByDescending(row => row.LastTime).Take(RefusalsMax)],
            Alarms = [.. alarms.Select(alarm => PublicAlarms.Of(alarm, node.Self.Address)).Distinct().Take(AlarmsMax)],
            Views = state.ViewChanges,
            Details = new(Environment.WorkingSet, [.. privateAlarms.Take(AlarmsMax)]),
        };
    }

    /// <summary>The other codes tell a program something that it may have expected.</summary>
    private static bool IsFailure(AisStatus code) => code is AisStatus.Timeout or AisStatus.NoResources or AisStatus.NoMemory or AisStatus.Library;

    private static List<UserSummary> UsersOf(RedisServer server, IReadOnlyList<SessionProtocol.RedisRefusalRow> refusals)
    {
        var blocked = server.BlockedClients();
        var refused = refusals.ToLookup(row => row.User, row => row.Count);
        return [.. server.Report().Users.Select(user =>
            new UserSummary(user.Name, user.Connections, blocked.GetValueOrDefault(user.Name), user.Commands, refused[user.Name].Sum()))];
    }

    private static UserSummary SumOf(List<UserSummary> users) => new(
        "", users.Sum(user => user.Connections), users.Sum(user => user.Blocked), users.Sum(user => user.Commands), users.Sum(user => user.Refused));
}
