using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>What the hosts of the cluster say of themselves. Each run is asked once, when somebody wants to know. Any thread may call.</summary>
public sealed class PeerHellos
{
    /// <summary>Addresses that are remembered; the one that was asked the longest time ago makes room.</summary>
    private const int HostsMax = 64;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly OrderedDictionary<string, Question> _questions = [];

    /// <summary>Asks those of the hosts that have not answered yet, and waits for nobody.</summary>
    /// <returns>The last answer from each address, also where the host is gone.</returns>
    public IReadOnlyList<HostHello> Learn(CheckpointNode node, IEnumerable<HostId> hosts)
    {
        lock (_questions)
        {
            foreach (var host in hosts)
            {
                if (_questions.TryGetValue(host.Address, out var asked) && asked.Host == host && asked.Answer.Exception is null)
                    continue;
                _questions.Remove(host.Address);
                _questions.Add(host.Address, new Question(host, AskAsync(node, host), asked?.Known));
                if (_questions.Count > HostsMax)
                    _questions.RemoveAt(0);
            }

            return [.. _questions.Values.Select(question => question.Known).OfType<HostHello>()];
        }
    }

    private static Task<HostHello> AskAsync(CheckpointNode node, HostId host) =>
        SeedHellos.At(node.System, HostIds.AddressOf(host, Cluster.Get(node.System).SelfAddress))
            .Ask<HostHello>(new PeerMessage.Query(node.Services.Self, node.Services.NodeName), Patience);

    private sealed record Question(HostId Host, Task<HostHello> Answer, HostHello? Before)
    {
        public HostHello? Known => Answer.IsCompletedSuccessfully ? Answer.Result : Before;
    }
}
