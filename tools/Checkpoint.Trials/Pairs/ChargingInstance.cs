using System.Text.RegularExpressions;

namespace Checkpoint.Trials.Pairs;

/// <summary>One of the two places of the sample Charging, and the process that has it at present.</summary>
/// <param name="connectionTo">Gives the connection string for a host.</param>
internal sealed partial class ChargingInstance(string name, TrialOptions options, Func<TrialHost, string> connectionTo) : IDisposable
{
    /// <summary>How long a session is idle before its timer bills it.</summary>
    public static readonly TimeSpan Idle = TimeSpan.FromSeconds(2);

    private const string ListeningText = "Application started";
    private const string LoadedText = "so this instance stands by";

    private readonly string _log = Path.Combine(options.Site.Directory, $"{name}.log");
    private ChildProgram? _process;
    private volatile Work? _lastWork;
    private TaskCompletionSource _listening = new();
    private TaskCompletionSource _loaded = new();

    public string Name => name;

    public Uri Url { get; } = new($"http://127.0.0.1:{LoopbackPorts.Free(1)[0]}/");

    /// <summary>The last term in which a process of this place has begun to work.</summary>
    public Work? LastWork => _lastWork;

    /// <summary>Ends when the process takes requests.</summary>
    public Task Listening => _listening.Task;

    /// <summary>Ends when the process has its copy of the state.</summary>
    public Task Loaded => _loaded.Task;

    /// <summary>Kills the present process, if there is one, and starts the next.</summary>
    public void Start(TrialHost host)
    {
        _process?.Dispose();
        var listening = _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var loaded = _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
        string[] command =
        [
            Path.Combine(Path.GetDirectoryName(options.Text("tool"))!, "Charging"),
            $"--urls={Url}",
            $"--idle={Idle}",
            $"--ConnectionStrings:checkpoint={connectionTo(host)}",
            "--hostBuilder:reloadConfigOnChange=false", // It would watch each folder of the checkout.
            "--Logging:Console:FormatterName=simple",
            "--Logging:Console:FormatterOptions:TimestampFormat=HH:mm:ss.fff ",
        ];
        _process = new ChildProgram(command, line => Read(line, listening, loaded));
    }

    public void Send(Signal signal) => _process!.Send(signal);

    public Task<int> ExitCodeAsync(TimeSpan patience) => _process!.EndAsync(patience);

    public void Dispose() => _process?.Dispose();

    [GeneratedRegex(@"^active since (\S+) in term (\d+)$")]
    private static partial Regex WorkLine();

    private bool Read(string line, TaskCompletionSource listening, TaskCompletionSource loaded)
    {
        if (WorkLine().Match(line) is { Success: true, Groups: var words })
        {
            var began = DateTimeOffset.Parse(words[1].Value, CultureInfo.InvariantCulture);
            _lastWork = new(long.Parse(words[2].Value, CultureInfo.InvariantCulture), began);
        }

        if (line.Contains(ListeningText, StringComparison.Ordinal))
            listening.TrySetResult();
        if (line.Contains(LoadedText, StringComparison.Ordinal))
            loaded.TrySetResult();
        File.AppendAllLines(_log, [line]);
        return true;
    }

    public sealed record Work(long Fencing, DateTimeOffset Began);
}
