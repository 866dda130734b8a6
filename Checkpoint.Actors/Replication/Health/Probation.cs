using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Keeps a host that was slow or was evicted repeatedly outside the cluster until it is well. It tests its links with echo requests, and
/// does not join Akka's cluster, where it could block other joins.
/// <code>
///   on probation --the wait is over, and links and store have been healthy for long--> joins
///        `--the view needs it, or has no live host------------------------------------^
/// </code>
/// </summary>
/// <param name="testStore">Begins a commit of this host's store, and says whether the recent ones have succeeded.</param>
internal sealed class Probation(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Func<bool> testStore)
{
    public const string Advice = "it returns by itself once its network and its disk are healthy, or at once after a clean stop and a start. "
        + SlowLinks.FarAwayAdvice;

    private const int PeriodsPerLogLine = 30;

    private readonly HealthOptions _options = context.Options.Health;
    private Dictionary<HostId, Target> _targets = [];
    private bool _isOver;
    private long? _beganAt;
    private long _echoAt;
    private long _periods;
    private string _state = "";

    /// <summary>When it would last have qualified as a slow host.</summary>
    private long _slowAt;

    /// <summary>When a delay last reached half of that limit. Without this margin, a host at the limit would come and go.</summary>
    private long _nearlySlowAt;

    /// <summary>Makes a message travel in chunks.</summary>
    public static ReadOnlyMemory<byte> Padding { get; } = new byte[LinkCodec.WholeMaxBytes];

    public bool IsOn => _options.Wait > 0 && !_isOver;

    public Alarm? Alarm => IsOn && _state.Length > 0
        ? new(Alarm.Probation, $"this host is on probation: {_state}", Advice, [])
        {
            Subject = context.Self.Address,
            PublicText = $"{context.Self.Address} is on probation: {_state}",
        }
        : null;

    /// <summary>A host whose usual delay lies within the margin must return too, so it does after the longest probation.</summary>
    private long HealthyAt => Math.Min(_nearlySlowAt + _options.Probation, _slowAt + (Departures.FactorMax * _options.Probation));

    private long EndsAt => Math.Max(_beganAt!.Value + _options.Wait, HealthyAt);

    public void Tick()
    {
        if (!IsOn || keeper.Latest is not { } view)
            return;
        if (!view.Hosts.Any(IsTarget))
            End("no other host runs");
        else if (_beganAt is null || context.Now >= _echoAt)
            SendEchoes(view);
    }

    public void OnPeriod()
    {
        if (!IsOn || _beganAt is null || keeper.Latest is null)
            return;
        var isStoreWritable = testStore();
        if (!isStoreWritable || !_targets.Values.All(target => IsHealthy(target, LimitOf(target))))
            _slowAt = context.Now;
        if (_slowAt == context.Now || !_targets.Values.All(target => IsHealthy(target, LimitOf(target) / 2)))
            _nearlySlowAt = context.Now;
        if (context.Now >= EndsAt)
        {
            End("its links and its store are healthy");
            return;
        }

        Report(isStoreWritable);
        foreach (var host in _targets.Keys.Where(host => !context.Backlogs.IsBusy(host)))
            context.Send(host, new HostMessage.Echo(0, context.Now, Padding));
    }

    public Handled OnAnswer(HostId from, HostMessage.EchoAnswer answer)
    {
        if (!IsOn || !_targets.TryGetValue(from, out var target))
            return Handled.Yes;
        target.Slowest = answer.Slowest;
        if (answer.Padding.IsEmpty)
            target.Trips.OnAnswer(answer.SentAt, context.Now);
        else
            target.LargeSentAt = Math.Max(target.LargeSentAt, answer.SentAt);
        if (answer.IsNeeded)
            End($"{from.Address} needs it, as a second full host or for its store");
        return Handled.Yes;
    }

    private bool IsTarget(HostId host) => host != context.Self && !heartbeats.IsDead(host);

    private void SendEchoes(View view)
    {
        if (_beganAt is null)
            Begin();
        _targets = view.Hosts.Where(IsTarget).ToDictionary(host => host, host => _targets.GetValueOrDefault(host) ?? new(new(_options.Window)));

        // A round trip counts from the tick at which its request was due, so this host's own pauses count.
        _echoAt = Math.Max(_echoAt, context.Now - _options.Window);
        for (; _echoAt <= context.Now; _echoAt += context.Options.Heartbeat)
            foreach (var target in _targets.Values)
                target.Trips.OnSent(Math.Min(context.Now, _echoAt + context.Options.TickInterval));
        foreach (var host in _targets.Keys)
            context.Send(host, new HostMessage.Echo(0, context.Now, ReadOnlyMemory<byte>.Empty));
    }

    private void Begin()
    {
        _beganAt = context.Now;
        _echoAt = context.Now;
        _slowAt = context.Now;
        _nearlySlowAt = context.Now;
    }

    /// <summary>A host that never leaves for its delay only has to be quick enough not to be evicted.</summary>
    private long LimitOf(Target target) => _options.LeavesWhenSlow
        ? Math.Max(_options.DelayMax, Saturating.Multiply(target.Slowest, SlowVerdicts.Ratio))
        : context.Options.Detection;

    private bool IsHealthy(Target target, long limit) => AnswersLarge(target) && target.Trips.Mean(context.Now) < limit;

    private bool AnswersLarge(Target target) => target.LargeSentAt >= context.Now - _options.AgeMax;

    private void Report(bool isStoreWritable)
    {
        var links = string.Join(", ", _targets.Select(pair => TextOf(pair.Key, pair.Value)));
        var store = isStoreWritable ? "" : ", and its store cannot be written";
        var seconds = 1 + ((EndsAt - context.Now - 1) / AisTime.NanosecondsPerSecond);
        _state = $"{_options.Departures.Reason}. Its delay is {links}{store}; at least {seconds} s are left";
        foreach (var host in _targets.Keys)
            context.Send(host, new HostMessage.OnProbation(0, _state));
        _periods++;
        if (_periods % PeriodsPerLogLine == 0)
            context.Log(MachineOutput.LogLevel.Info, Alarm!.What);
    }

    private string TextOf(HostId host, Target target) =>
        $"{LinkDelays.TextOf(target.Trips.Mean(context.Now))} to {host.Address}{(AnswersLarge(target) ? "" : " (no large message has passed)")}";

    private void End(string why)
    {
        _isOver = true;
        context.Log(MachineOutput.LogLevel.Info, $"The probation of this host ends, because {why}.");
        context.Out(new MachineOutput.Publish(new ReplicaAgentProtocol.ProbationEnded()));
    }

    private sealed record Target(RoundTrips Trips)
    {
        /// <summary>Of the newest large request that it has answered.</summary>
        public long LargeSentAt { get; set; } = long.MinValue;

        /// <summary>The delay of the slowest link of its view.</summary>
        public long Slowest { get; set; }
    }
}
