using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Overview;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Transcripts;

/// <content>
/// Slow hosts and links. A host that is found slow drains itself, and its process ends when a view is without it.
/// <code>
///   slow hosts leave       before the hosts start: a period of 200 ms, and a probation of 1 s      slow hosts stay
///   delay c by 50          milliseconds in each direction of its links                             delay a b by 50: of that link
///   clog c                 large messages to and from it are stuck in their links                  unclog: they are lost
///   narrow a to c          that link holds its messages, and makes progress                        sent KIND: how many so far
///   disk c full            disk c freed                                                            explain a: its alarms in words
///   advice of a            what its alarms advise
///   page of a              its alarms as the live page shows them without the secret
///   joining hosts get 10000        milliseconds of silence                                         client at a awaits c
///   stutter c for 3000     it stops for 150 of every 250 ms                                        arrived c: its start is over
///   disk c has 1 MiB       free, although commits succeed                                          clock c off by -60000
///   credentials c expire in 3000 users 1       with a warning 2 s before                           primary clock of x at c
/// </code>
/// </content>
internal sealed partial class HostLanguage
{
    private readonly Dictionary<(TranscriptHost From, TranscriptHost To), (long Since, bool IsStuck)> _backlogs = [];
    private readonly Dictionary<string, int> _sent = [];
    private readonly HashSet<TranscriptHost> _slow = [];
    private bool _judgesHealth;
    private string? _clogged;

    private void RunHealth(string[] words, string line)
    {
        switch (words)
        {
            case ["slow", "hosts", var choice]:
                JudgeHealth(leaves: choice == "leave");
                break;
            case ["delay", var name, .. var others, "by", var time]:
                foreach (var other in others.Length > 0 ? others : ["a", "b", "c", "d", "e"])
                    _hosts.Delays[(name, other)] = _hosts.Delays[(other, name)] = Number(time) * Millisecond;
                break;
            case ["stutter", var name, "for", var time]:
                Stutter(_hosts.Running(name), until: _hosts.Time + (Number(time) * Millisecond));
                break;
            case ["arrived", var name]:
                _hosts.Step(_hosts.Running(name), MachineInput.Arrived.Instance);
                break;
            case ["clog", var name]:
                _clogged = name;
                break;
            case ["narrow", var from, "to", var to]:
                _backlogs[(_hosts.Running(from), _hosts.Running(to))] = (_hosts.Time, IsStuck: false);
                break;
            case ["unclog"]:
                _clogged = null;
                _backlogs.Clear();
                break;
            case ["sent", var kind]:
                Say($"{_sent.GetValueOrDefault(kind)} of {kind}");
                break;
            case ["disk", var name, "full" or "freed"]:
                _hosts.DiskOf(name).SetFull(words[2] == "full");
                break;
            case ["disk", var name, "has", var free, "MiB"]:
                _hosts.DiskOf(name).SetFreeBytes(Number(free) << 20);
                break;
            case ["clock", var name, "off", "by", var time]:
                _hosts.WallOffsets[name] = Number(time) * Millisecond;
                break;
            case ["primary", "clock", "of", var checkpoint, "at", var name]:
                Say($"{line}: {_hosts.Running(name).Machine.PrimaryClockOffset(new(checkpoint)) / Millisecond} ms ahead");
                break;
            case ["credentials", var name, "expire", "in", var time, "users", var digest]:
                var expires = _hosts.Wall + (Number(time) * Millisecond);
                _hosts.Step(_hosts.Running(name), new MachineInput.Credentials(expires - (2_000 * Millisecond), expires, (ulong)Number(digest)));
                break;
            case ["explain", var name]:
                _said.AddRange(_hosts.Running(name).Machine.Status().Alarms.Select(alarm => $"{name}: {alarm.What}").DefaultIfEmpty($"{name}: no alarm"));
                break;
            case ["advice", "of", var name]:
                _said.AddRange(_hosts.Running(name).Machine.Status().Alarms.Select(alarm => $"{name}: {alarm.Advice}"));
                break;
            case ["page", "of", var name]:
                var shown = _hosts.Running(name).Machine.Status().Alarms.Select(alarm => PublicAlarms.Of(alarm, name));
                _said.AddRange(shown.Select(alarm => $"{alarm.Kind} of {alarm.Subject ?? "no host"}: {alarm.Text}"));
                break;
            case ["joining", "hosts", "get", var time]:
                _hosts.Configure(options => options with { ArrivalPatience = Number(time) * Millisecond });
                break;
            case ["client", "at", var name, "awaits", var other]:
                _hosts.Step(_hosts.Running(name), new MachineInput.Awaits(_hosts.Running(other).Id));
                break;
            default:
                RunBetweenHosts(words, line);
                break;
        }
    }

    private void JudgeHealth(bool leaves)
    {
        _judgesHealth = true;
        var health = new HealthOptions(20 * Millisecond, leaves, Probation: 1_000 * Millisecond) { Period = 200 * Millisecond };
        _hosts.Configure(options => options with { Health = health });
        _hosts.IsStuck = IsStuck;
        SampleBacklogs();
    }

    private void Stutter(TranscriptHost host, long until)
    {
        while (_hosts.Time < until)
        {
            host.IsStopped = true;
            _hosts.Pass(150 * Millisecond);
            _hosts.GoOn(host);
            _hosts.Pass(100 * Millisecond);
        }
    }

    private bool IsStuck(TranscriptHost from, TranscriptHost to, HostMessage message)
    {
        _sent[message.GetType().Name] = _sent.GetValueOrDefault(message.GetType().Name) + 1;
        if ((from.Name != _clogged && to.Name != _clogged) || HostMessageCodec.Encode(message).Length <= LinkCodec.WholeMaxBytes)
            return false;
        _backlogs.TryAdd((from, to), (_hosts.Time, IsStuck: true));
        return true;
    }

    private void SampleBacklogs()
    {
        foreach (var host in _hosts.Alive)
        {
            var own = _backlogs.Where(link => link.Key.From == host).ToDictionary(
                link => link.Key.To.Id, link => new LinkBacklog(link.Value.Since, link.Value.IsStuck ? _hosts.Time - link.Value.Since : 0));
            if (own.Count > 0 || host.Machine.HasBacklogs)
                _hosts.Step(host, new MachineInput.Backlogs(own));
        }

        _hosts.At(LinkBacklogs.Interval, SampleBacklogs);
    }

    private void EndProcess(TranscriptHost host)
    {
        host.IsAlive = false;
        _hosts.At(0, _hosts.TellMembers);
    }

    private void OnHealthOutput(TranscriptHost host, MachineOutput output)
    {
        if (!_judgesHealth || output is not MachineOutput.Publish published)
            return;
        var departures = _hosts.Departures.GetValueOrDefault(host.Name, Departures.None);
        switch (published.Event)
        {
            case HoldsAll:
                _hosts.At(0, () => _hosts.Step(host, MachineInput.Arrived.Instance));
                break;
            case FoundSlow slow:
                Say($"{host} is found slow: {slow.Reason}");
                _slow.Add(host);
                _hosts.Departures[host.Name] = departures.AfterLeave("it was slow");
                _hosts.At(0, () => Call(["leave", host.Name], $"leave {host}", waits: false));
                break;
            case ViewServing serving:
                foreach (var gone in _slow.Where(slow => slow.IsAlive && !serving.Hosts.Contains(slow.Id)))
                    EndProcess(gone);
                break;
            case LeftOut:
                _hosts.Departures[host.Name] = _slow.Contains(host) ? departures : departures.AfterEviction();
                EndProcess(host);
                break;
            case JoinAdvice when !host.IsMember:
                Say($"{host} ends its probation");
                _hosts.Departures[host.Name] = departures.AfterProbation();
                host.IsMember = true;
                _hosts.At(0, _hosts.TellMembers);
                break;
        }
    }
}
