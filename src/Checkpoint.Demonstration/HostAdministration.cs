using Checkpoint.Client;

namespace Checkpoint.Demonstration;

/// <summary>
/// What an operator asks a host with <c>./checkpoint list</c>, <c>show</c> and <c>drain</c>, over the host's socket. It asks until it has the
/// answer: who calls sets the limit of time.
/// </summary>
public sealed class HostAdministration(TimeProvider clock)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>For one attempt, on a machine that may be starved.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <returns>The <c>node-name</c> of the host that orders the counts, as the asked host's own agent knows it.</returns>
    public async Task<string> OrdererAsync(string socket, CancellationToken cancel)
    {
        var orderer = "";
        await UntilAsync(
            socket,
            async host => (orderer = (await host.ListAsync(cancel)).FirstOrDefault(row => row.Name.Equals(CountStore.Name))?.Orderer ?? "").Length > 0,
            cancel);
        return orderer;
    }

    /// <summary>Ends when the counts are whole on so many hosts.</summary>
    public Task UntilFullAsync(string socket, int hosts, CancellationToken cancel) =>
        UntilAsync(socket, async host => (await host.DescribeAsync(CountStore.Name, cancel)).Replicas.Count(replica => replica.IsFull) >= hosts, cancel);

    /// <summary>Ends when the node has handed over what it orders, and has left.</summary>
    public Task DrainAsync(string socket, string node, CancellationToken cancel) => UntilAsync(
        socket,
        async host =>
        {
            try
            {
                await host.DrainAsync(node, cancel: cancel);
            }
            catch (CheckpointException gone) when (gone.Status == AisStatus.NotExist)
            {
                // An attempt before, whose answer was lost.
            }

            return true;
        },
        cancel);

    private async Task UntilAsync(string socket, Func<CheckpointClient, Task<bool>> isSo, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                await using var host = await CheckpointClient.ConnectAsync(
                    new() { Transport = ClientTransport.Socket, SocketPath = socket, Clock = clock, JoinTimeout = Patience, SilenceMax = Patience, CallTimeout = Patience },
                    cancel);
                while (!await isSo(host))
                    await Task.Delay(Pause, clock, cancel);
                return;
            }
            catch (CheckpointException)
            {
                // A host that stands still, leaves or comes.
            }

            await Task.Delay(Pause, clock, cancel);
        }
    }
}
