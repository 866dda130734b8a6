using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Faults;

/// <summary>Something that goes wrong once.</summary>
/// <param name="Text">What happens to whom.</param>
/// <param name="StrikeAsync">Ends when it has happened.</param>
/// <param name="MendAsync">Lets it last, and ends when it is over.</param>
public sealed record Fault(string Text, Func<CancellationToken, Task> StrikeAsync, Func<CancellationToken, Task> MendAsync)
{
    /// <summary>Whom it may cost the cluster: no other fault touches them meanwhile.</summary>
    public IReadOnlyList<TrialHost> Hosts { get; init; } = [];

    /// <summary>Others may leave out a host for it, and decide so when it is nearly over.</summary>
    public bool MaySilence { get; init; }

    /// <summary>By how much a host's clock is wrong meanwhile.</summary>
    public TimeSpan ClockShift { get; init; }

    /// <summary>A fault that begins, lasts for a time, and is ended.</summary>
    public static Fault Lasting(string text, TimeSpan length, Func<CancellationToken, Task> begin, Func<CancellationToken, Task> end) =>
        new($"{text} for {length.TotalSeconds:0.0} s", begin, async cancel =>
        {
            await Task.Delay(length, TimeProvider.System, cancel);
            await end(cancel);
        });

    /// <summary>About half of them last long enough for the host to leave as a slow one.</summary>
    public static Fault Sickness(string text, TrialHost host, Random random, Func<Task<BadLinks.Repair>> begin)
    {
        BadLinks.Repair? repair = null;
        return Lasting(text, random.Seconds(5, 35), async _ => repair = await begin(), _ => repair!()).Silencing(host);
    }

    /// <summary>It may silence these hosts.</summary>
    public Fault Silencing(params IReadOnlyList<TrialHost> hosts) => this with { Hosts = hosts, MaySilence = true };
}
