namespace Checkpoint.Trials.Faults;

/// <summary>Hosts die, stand still and leave.</summary>
public sealed class ProcessFaults(HostKeeper keeper, Random random)
{
    private const int RestartsMin = 2;
    private const int RestartsMax = 4;

    /// <summary>Of a start; it takes longer until the host is ready.</summary>
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(4);

    public IReadOnlyList<FaultKind> Kinds =>
    [
        new("kill", FaultPart.Hosts, 1, whole => Kill(random.Pick(whole))),
        new("stop", FaultPart.Hosts, 1, whole => Hang(random.Pick(whole))),
        new("stutter", FaultPart.Hosts, 1, whole => StopRepeatedly(random.Pick(whole))),
        new("leave", FaultPart.Hosts, 1, whole => Leave(random.Pick(whole))),
        new("restarts", FaultPart.Hosts, 1, whole => Restart(random.Pick(whole))),
        new("two at once", FaultPart.Hosts, 2, Two),
    ];

    private Fault Kill(TrialHost host)
    {
        var fault = Fault.Lasting(
            $"{host.Name} killed and away", random.Seconds(0, 1), KillAsync, cancel => Task.Run(() => keeper.Release(host), cancel));
        return fault with { Hosts = [host] };

        async Task KillAsync(CancellationToken cancel)
        {
            await keeper.HoldAsync(host, cancel);
            host.Kill();
        }
    }

    /// <summary>Some stops are borne by the other hosts, and some are longer than they wait.</summary>
    private Fault Hang(TrialHost host) => Fault.Lasting(
        $"{host.Name} stopped",
        random.Seconds(0.2, 3.5),
        cancel => Task.Run(host.Stop, cancel),
        cancel => Task.Run(host.Continue, cancel)).Silencing(host);

    private Fault StopRepeatedly(TrialHost host) =>
        Fault.Sickness($"{host.Name} stutters", host, random, () => Stutter.BeginAsync(host.Stop, host.Continue));

    private static Fault Leave(TrialHost host) => new($"{host.Name} ended by SIGTERM", host.LeaveAsync, _ => Task.CompletedTask) { Hosts = [host] };

    /// <summary>Ended again before it is ready, or just then.</summary>
    private Fault Restart(TrialHost host)
    {
        var ends = Enumerable.Range(0, random.Next(RestartsMin, RestartsMax + 1)).Select(_ => (After: StartMax * random.NextDouble(), IsKill: random.Next(2) == 0)).ToList();
        return new Fault(
            string.Create(CultureInfo.InvariantCulture, $"{host.Name} ended {ends.Count} times in quick succession"),
            async cancel =>
            {
                await keeper.HoldAsync(host, cancel);
                await EndAsync(host, ends[0].IsKill, cancel);
            },
            async cancel =>
            {
                foreach (var (after, isKill) in ends.Skip(1))
                {
                    keeper.StartAgain(host);
                    await Task.Delay(after, TimeProvider.System, cancel);
                    await EndAsync(host, isKill, cancel);
                }

                keeper.Release(host);
            })
        {
            Hosts = [host],
        };
    }

    private static async Task EndAsync(TrialHost host, bool isKill, CancellationToken cancel)
    {
        if (isKill)
            host.Kill();
        else
            await host.LeaveAsync(cancel);
    }

    /// <summary>The third of three waits until one of them is back.</summary>
    private Fault Two(IReadOnlyList<TrialHost> whole)
    {
        var faults = random.Shuffled(whole).Take(2)
            .Select(host => random.Next(3) switch { 0 => Kill(host), 1 => Hang(host), _ => Leave(host) }).ToList();
        return new Fault(
            string.Join(" and ", faults.Select(fault => fault.Text)),
            cancel => Task.WhenAll(faults.Select(fault => fault.StrikeAsync(cancel))),
            cancel => Task.WhenAll(faults.Select(fault => fault.MendAsync(cancel))))
        {
            Hosts = [.. faults.SelectMany(fault => fault.Hosts)], MaySilence = faults.Any(fault => fault.MaySilence),
        };
    }
}
