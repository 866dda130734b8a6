namespace Checkpoint.Trials.Faults;

/// <summary>The active program of a name dies without a word (<c>kill -9</c>): another one has to become active, with a higher fencing number.</summary>
/// <param name="wrong">Is told when none does.</param>
public sealed class ProgramFaults(IReadOnlyList<TrialHost> hosts, Random random, Action<string> wrong)
{
    private const string Role = "mortal";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public FaultKind Kind => new("program", FaultPart.Programs, 0, Die);

    /// <summary>The program that dies: becomes active, says its fencing number, and works until then.</summary>
    public static async Task RunAsync(string socket, CancellationToken cancel)
    {
        await using var client = await CheckpointClient.ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = socket, ClientName = Role }, cancel);
        await client.RunAsActiveAsync(
            Role,
            async (fencing, lost) =>
            {
                Console.WriteLine(fencing.ToString(CultureInfo.InvariantCulture));
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost);
            },
            cancel);
    }

    private Fault Die(IReadOnlyList<TrialHost> whole)
    {
        var (host, fencing) = (random.Pick(whole), 0L);
        return new Fault(
            $"the active program at {host.Name} killed",
            async _ => fencing = await KillAsync(host),
            cancel => NextAsync(fencing, cancel));
    }

    /// <summary>Starts a program, and kills it when it has become active.</summary>
    private static async Task<long> KillAsync(TrialHost host)
    {
        using var program = new ChildProgram([Environment.ProcessPath!, Role, host.Socket]);
        return long.Parse(await program.ReadLineAsync(Patience));
    }

    private async Task NextAsync(long before, CancellationToken cancel)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        patience.CancelAfter(Patience);
        try
        {
            await using var client = await CheckpointClient.ConnectAsync(TrialHost.ContactOf(hosts, "heir"), patience.Token);
            var fencing = await client.RunAsActiveAsync(Role, (fencing, _) => Task.FromResult(fencing), patience.Token);
            if (fencing <= before)
                wrong($"fencing number {fencing} came after {before}, of a program that had died");
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            wrong($"nobody has become active for {Patience.TotalSeconds} s after the death of the active program");
        }
    }
}
