using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Trials.Sweep;

/// <summary>Times each public call through each interface and at each scale, by turns with the nearest commands of Redis.</summary>
public sealed class SweepTrial(TrialOptions options) : RedisTrial(options)
{
    public const string Interfaces = "c,relay,socket,tcp,redis,plugins,tool,restart";

    private const int AtOnce = 16;

    private readonly List<string> _interfaces = options.Choice("interfaces", Interfaces.Split(','), name => name);
    private readonly List<SweepScale> _scales = options.Choice("scales", SweepScale.Of(options), scale => scale.Name);
    private readonly TimeSpan _time = TimeSpan.FromMilliseconds(options.Number("milliseconds"));
    private SweepReport _table = null!;
    private TrialHost _relay = null!;
    private RedisServers _redis = null!;
    private SweepSetting _setting = null!;
    private RedisCaller _peer = null!;
    private int _settings;

    private TrialHost Host => Hosts[0];

    protected override async Task RunScenarioAsync()
    {
        await StartInTurnAsync(CreateRedisHosts(Site.With("checkpoint.store.level=background", "checkpoint.gateway.endpoint=0")));
        _relay = Own(Host.Relay(0));
        await StartAsync(_relay);
        _redis = Own(await RedisServers.StartAsync(Options.Program("redis-server"), $"{Site.Directory}/redis", Cancel, syncs: "everysec"));
        _table = new SweepReport(_scales);

        // A later sample replaces that of the warm-up. The first scale follows the others, so that colder code cannot hide their growth.
        // A restart makes a host cold, so it comes last.
        var warmUp = Enumerable.Repeat(_scales[0], Options.Number("warm"));
        foreach (var scale in warmUp.Concat(_scales.Skip(1)).Append(_scales[0]))
            await StepAsync(scale.Name, () => SweepAsync(scale, _interfaces.Except(["restart"])));
        foreach (var scale in _interfaces.Contains("restart") ? _scales : [])
            await StepAsync(scale.Name, () => SweepAsync(scale, ["restart"]));
        foreach (var line in _table.Lines())
            Report.Say(line);
    }

    private async Task SweepAsync(SweepScale scale, IEnumerable<string> interfaces)
    {
        _setting = new SweepSetting(scale, $"safCkpt=sweep{++_settings}", Random);
        await FillAsync();
        _peer = Own(new RedisCaller(_redis.Port, password: null, _setting));
        _peer.Fill();
        foreach (var name in interfaces)
            await ScopeAsync(() => SweepAsync(name));
    }

    /// <summary>The clients keep what they create open until the scale is over.</summary>
    private async Task FillAsync()
    {
        var scale = _setting.Scale;
        var client = await ConnectAsync(Host.QuietOptions);
        var filled = await client.OpenOrCreateAsync(_setting.Filled, _setting.Attributes, Cancel);
        await ForAsync(0, scale.Sections, AtOnce, (section, cancel) => filled.SetAsync(SweepSetting.IdOf(section), _setting.Value, cancel));
        await ForAsync(0, scale.Checkpoints, AtOnce, async (number, cancel) =>
            await client.OpenOrCreateAsync($"{_setting.Prefix}-other-{number}", _setting.Attributes, cancel));
        for (var count = 0; count < scale.Clients; count++)
            await (await ConnectAsync(Host.QuietOptions)).OpenAsync($"{_setting.Prefix}-other-0", Cancel);
    }

    private Task SweepAsync(string name) => name switch
    {
        "c" => SweepNativeAsync("C", Host),
        "relay" => SweepNativeAsync("C by a relay", _relay),
        "socket" => SweepManagedAsync(".NET", Host.LocalOptions),
        "tcp" => SweepManagedAsync(".NET by TCP", Host.ClientOptions with { Transport = ClientTransport.Tcp }),
        "redis" => SweepRedisAsync(),
        "plugins" => SweepPluginsAsync(),
        "tool" => TimeAsync("checkpoint", new ToolCalls(Tool, Host, _setting, Site.Directory, Cancel).Calls()),
        _ => SweepRestartAsync(),
    };

    private async Task SweepNativeAsync(string name, TrialHost door)
    {
        var program = await StartNativeAsync(door);
        await TimeAsync(name, program.Calls, program.Pid);
    }

    private async Task SweepRestartAsync()
    {
        var program = await StartNativeAsync(Host);
        await LeaveAsync(Host);
        await StartAsync(Host);
        var call = new SweepCall("attach after a restart, per handle", null, _ => program.UseAllHandlesAsync());
        await TimeAsync("C", [call], program.Pid);
    }

    private async Task<NativeCalls> StartNativeAsync(TrialHost door)
    {
        var program = Own(new NativeCalls(Options.Program("sweep"), door, _setting));
        await program.ReadyAsync();
        return program;
    }

    private async Task SweepManagedAsync(string name, CheckpointClientOptions contact)
    {
        var client = await ConnectWithHandlesAsync(contact);
        var calls = new ManagedCalls(_setting, client, await client.OpenAsync(_setting.Filled, Cancel), await ConnectAsync(contact));
        await TimeAsync(name, calls.Calls(contact));
    }

    private async Task SweepRedisAsync()
    {
        var caller = Own(new RedisCaller(Ports[0], Password, _setting));
        caller.Fill();
        await TimeAsync("Redis", RedisCalls.Of(caller));
    }

    private async Task SweepPluginsAsync()
    {
        var plugins = Own(await PluginCalls.StartAsync(await ConnectWithHandlesAsync(Host.LocalOptions), _setting, Cancel));
        await ForAsync(0, _setting.Scale.Sections, AtOnce, plugins.FillAsync);
        await TimeAsync("plugin", plugins.Calls);
    }

    private async Task<CheckpointClient> ConnectWithHandlesAsync(CheckpointClientOptions contact)
    {
        var client = await ConnectAsync(contact);
        var name = $"{_setting.Prefix}-idle-{Random.Next()}";
        await ForAsync(0, _setting.Scale.Handles, AtOnce, async (_, cancel) =>
            await client.OpenOrCreateAsync(name, _setting.Attributes, cancel));
        return client;
    }

    /// <param name="program">The process that makes the calls, unless it is this one.</param>
    private async Task TimeAsync(string name, IEnumerable<SweepCall> calls, int? program = null)
    {
        foreach (var call in calls.Where(call => call.Name.StartsWith(Options.Text("call"), StringComparison.Ordinal)))
        {
            var sample = await MeasureAsync(call, program ?? Environment.ProcessId);
            var peer = call.Peer is null ? null : await MeasureAsync(_peer.Prepare(call.Name, call.Peer), Environment.ProcessId);
            _table.Add($"{name}: {call.Name}", _setting.Scale, sample with { Ratio = sample.Rate / peer?.Rate });
        }

        Console.Error.WriteLine($"{_setting.Scale.Name}: {name}");
    }

    private async Task<SweepSample> MeasureAsync(SweepCall call, int client)
    {
        Cancel.ThrowIfCancellationRequested();
        var clientBefore = ClientCpu();
        var hostsBefore = HostsCpu();
        var since = Stopwatch.StartNew();
        var units = await call.Run(_time);
        return new(
            units / since.Elapsed.TotalSeconds,
            (ClientCpu() - clientBefore).TotalMicroseconds / units,
            (HostsCpu() - hostsBefore).TotalMicroseconds / units);

        TimeSpan ClientCpu() => ProcessorTime.Of([client]) + ProcessorTime.OfEndedChildren();

        TimeSpan HostsCpu() => ProcessorTime.Of(Hosts.Append(_relay).Select(host => host.Pid));
    }
}
