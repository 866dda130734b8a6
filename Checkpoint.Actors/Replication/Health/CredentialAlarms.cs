using System.Globalization;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Raises alarms for certificates that expire and for Redis users that differ. Both do no harm until a connection is made or a client
/// moves, so every host reports those of all hosts.
/// </summary>
internal sealed class CredentialAlarms(MachineContext context)
{
    /// <summary>A new users file takes a few seconds to reach all hosts.</summary>
    private const long DifferenceMax = 10 * AisTime.NanosecondsPerSecond;

    private const string RenewalAdvice =
        "renew it, as with 'checkpoint cluster renew' and 'cluster install', and stop no host meanwhile: hosts read the new files by themselves";

    private readonly SortedDictionary<HostId, HostMessage.Credentials> _reports = [];
    private long? _differingSince;

    public void OnOwn(MachineInput.Credentials own) => _reports[context.Self] = new(0, own.RenewAt, own.ExpiresAt, own.Users);

    public void OnReport(HostId from, HostMessage.Credentials report) => _reports[from] = report;

    public void OnPeriod(View view)
    {
        foreach (var gone in _reports.Keys.Except(view.Hosts).ToList())
            _reports.Remove(gone);
        _differingSince = HostsByUsers().Count > 1 ? _differingSince ?? context.Now : null;
        if (_reports.GetValueOrDefault(context.Self) is not { } own)
            return;
        foreach (var host in view.Hosts.Where(host => host != context.Self))
            context.Send(host, own with { View = view.Number });
    }

    public IEnumerable<Alarm> Alarms()
    {
        foreach (var (host, report) in _reports.Where(pair => context.Wall >= pair.Value.RenewAt))
            yield return CertificateAlarm(host.Address, report.ExpiresAt) with { Subject = host.Address };
        if (context.Now - _differingSince >= DifferenceMax && HostsByUsers() is { Count: > 1 } groups)
            yield return new(
                Alarm.UsersDiffer,
                $"the Redis users of {string.Join(" differ from those of ", groups)}, so a client may be refused after a failover",
                "give all hosts a copy of one checkpoint.redis.users-file. A password that was set on each host by itself counts as different",
                []);
    }

    private Alarm CertificateAlarm(string address, long expiresAt)
    {
        var time = (DateTimeOffset.UnixEpoch + AisTime.ToTimeSpan(expiresAt)).ToString("u", CultureInfo.InvariantCulture);
        var what = $"a certificate of {address} or its authority";
        return context.Wall < expiresAt
            ? new(Alarm.CertificateExpiring, $"{what} expires at {time}", RenewalAdvice, [])
            : new(Alarm.CertificateExpired, $"{what} has expired at {time}, so new connections fail", RenewalAdvice, []);
    }

    private List<string> HostsByUsers() =>
    [
        .. from pair in _reports
           where pair.Value.Users != 0
           group pair.Key.Address by pair.Value.Users into hosts
           select string.Join(" and ", hosts),
    ];
}
