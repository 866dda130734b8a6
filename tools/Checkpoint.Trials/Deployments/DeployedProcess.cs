namespace Checkpoint.Trials.Deployments;

/// <summary>One place of an application, and the process of <c>tools/Checkpoint.Deployment</c> that has it at present.</summary>
/// <param name="onEvent">Gets the words of each event that a process prints, on the thread that reads them.</param>
internal sealed class DeployedProcess(string name, int port, string[] command, string log, Action<string[]> onEvent) : IDisposable
{
    private const string EventPrefix = "= ";

    private ChildProgram? _process;
    private volatile bool _takesRequests;

    public string Name => name;

    /// <summary>A load balancer sends no new request to a process that starts or stops.</summary>
    public bool TakesRequests => _takesRequests;

    /// <param name="connection">Its connection string.</param>
    public static DeployedProcess Of(TrialOptions options, string name, string connection, string[] settings, Action<string[]> onEvent)
    {
        var program = Path.Combine(Path.GetDirectoryName(options.Text("tool"))!, "Checkpoint.Deployment");
        string[] command = [program, $"--ConnectionStrings:checkpoint={connection}", .. settings];
        var log = Path.Combine(options.Site.Directory, $"{name}.log");
        return new DeployedProcess(name, LoopbackPorts.Free(1)[0], command, log, onEvent);
    }

    public Uri UriOf(string path) => new($"http://127.0.0.1:{port}/{path}");

    public async Task StartAsync(TimeSpan patience)
    {
        _process = new ChildProgram([.. command, $"--urls={UriOf("")}"], Intercept);
        await _process.ReadLineAsync(patience);
        _takesRequests = true;
    }

    public void Send(Signal signal)
    {
        _takesRequests = false;
        _process!.Send(signal);
    }

    /// <summary>After SIGTERM, an Akka node says when it has no shard left.</summary>
    public Task HandedOffAsync(TimeSpan patience) => _process!.ReadLineAsync(patience);

    /// <summary>Waits for the end of the process that got SIGTERM, and starts the next one.</summary>
    public async Task RestartAsync(TrialReport report, TimeSpan patience)
    {
        using (var ended = _process!)
        {
            var code = await ended.EndAsync(patience);
            if (code != 0)
                report.Fault($"{name} has exited with {code}");
        }

        await StartAsync(patience);
        report.Count("replaced");
    }

    public void Dispose() => _process?.Dispose();

    private bool Intercept(string line)
    {
        if (line is $"{EventPrefix}started" or $"{EventPrefix}handed-off")
            return false;
        if (line.StartsWith(EventPrefix, StringComparison.Ordinal))
            onEvent(line[EventPrefix.Length..].Split(' '));
        else
            File.AppendAllLines(log, [line]);
        return true;
    }
}
