using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>
/// Asks the seeds, while this host starts, which cluster they are of. The journal alone decides whom a host joins; so one with a journal of its own would
/// never meet the others, and serve alone what they serve too.
/// </summary>
/// <param name="ownAsync">This host's hello with what its journal says now.</param>
public sealed class SeedHellos(ActorSystem system, IReadOnlyList<Address> seeds, Func<CancellationToken, Task<HostHello>> ownAsync, TimeProvider clock)
{
    private const string Name = "checkpoint-hello";

    private static readonly TimeSpan AnswerPatience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource<string> _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the reason when this host must not join.</summary>
    public Task<string> Refused => _refused.Task;

    /// <summary>What else differs, of one of the seeds; null when nothing does.</summary>
    public string? Warning { get; private set; }

    /// <summary>What this host says in its answers only. No question has it, so nobody compares it.</summary>
    public IReadOnlyList<HostLimit> Told { get; init; } = [];

    /// <summary>Answers others from now on, and asks all seeds until each has named its cluster.</summary>
    /// <returns>Completes when each seed has been asked once: what answers at all has answered.</returns>
    public async Task AskAsync(CancellationToken stop)
    {
        var own = await ownAsync(stop);
        var answer = own with { IsAnswer = true, Limits = [.. own.Limits, .. Told] };
        system.ActorOf(Props.Create(() => new HelloActor(answer)), Name);
        await Task.WhenAll(seeds.Select(seed => AskFirstAsync(seed, own, stop)));
    }

    /// <summary>Who answers hellos there.</summary>
    internal static ActorSelection At(ActorSystem system, Address host) => system.ActorSelection($"{host}/user/{Name}");

    private async Task AskFirstAsync(Address seed, HostHello own, CancellationToken stop)
    {
        if (!await IsSettledAsync(seed, own, stop))
            _ = AskAgainAsync(seed, own, stop);
    }

    private async Task AskAgainAsync(Address seed, HostHello own, CancellationToken stop)
    {
        try
        {
            do
                await Task.Delay(Pause, clock, stop);
            while (!await IsSettledAsync(seed, own, stop));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The start is over.
        }
    }

    /// <returns>False: it has not answered, or does not know its cluster yet.</returns>
    private async Task<bool> IsSettledAsync(Address seed, HostHello own, CancellationToken stop)
    {
        HostHello theirs;
        try
        {
            theirs = await At(system, seed).Ask<HostHello>(own, AnswerPatience, stop);
        }
        catch (AskTimeoutException)
        {
            return false;
        }

        if (HelloRules.MayDiffer(own, theirs))
            own = await ownAsync(stop);
        if (HelloRules.Refusal(own, theirs) is { } refusal)
            _refused.TrySetResult(refusal);
        if (theirs.Cluster == Guid.Empty)
            return false;
        if (HelloRules.Warning(own, theirs) is { } warning)
        {
            Warning = warning;
            system.Log.Warning("{0}", warning);
        }

        return true;
    }
}
