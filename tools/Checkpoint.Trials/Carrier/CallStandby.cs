namespace Checkpoint.Trials.Carrier;

/// <summary>A running <c>call_standby.c</c>.</summary>
public sealed class CallStandby(IReadOnlyList<string> names, TrialHost node) : CallProgram(node)
{
    private Dictionary<string, Dictionary<long, long>> _copies = [];
    private long _reads;

    /// <summary>Its resident heap and stacks. The memory that it shares with its host is left out.</summary>
    public long MemoryBytes => File.ReadLines($"/proc/{Program.Pid}/status")
        .Sum(line => line.Split() is ["RssAnon:", .., var size, _] ? long.Parse(size) << 10 : 0);

    /// <param name="program">The command that starts it, without its arguments.</param>
    public async Task StartAsync(string[] program)
    {
        await LaunchAsync([.. program, .. names]);
        await AskAsync("open");
    }

    public void Send(Signal signal) => Program.Send(signal);

    public async Task<long> CountReadsAsync()
    {
        await AskAsync("count");
        return _reads;
    }

    /// <returns>For each checkpoint, the version of each call.</returns>
    public async Task<Dictionary<string, Dictionary<long, long>>> CopiesAsync()
    {
        _copies = names.ToDictionary(name => name, _ => new Dictionary<long, long>());
        await AskAsync("dump");
        return _copies;
    }

    protected override bool Take(string[] words)
    {
        if (words is ["section", var name, var call, var version])
            _copies[name].Add(long.Parse(call), long.Parse(version));
        else if (words is ["count", var reads, _])
            _reads = long.Parse(reads);
        else
            return false;
        return true;
    }
}
