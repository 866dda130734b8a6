using Akka.Actor;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Testing;

/// <summary>Follows the views that serve on one host.</summary>
internal sealed class ServingViews
{
    private volatile Step _newest = new(new(0, []));

    /// <param name="system">Before the service's actors start, so that no view is missed.</param>
    public ServingViews(ActorSystem system)
    {
        var listener = system.ActorOf(Props.Create(() => new Listener(this)), "checkpoint-test-views");
        system.EventStream.Subscribe(listener, typeof(ReplicaAgentProtocol.ViewServing));
    }

    public long Number => _newest.View.ViewNumber;

    public IReadOnlyList<HostId> Hosts => _newest.View.Hosts;

    /// <returns>The number of the newest view, as soon as that has exactly these hosts.</returns>
    public async Task<long> UntilAsync(IReadOnlyList<HostId> hosts)
    {
        while (true)
        {
            var step = _newest;
            if (step.View.Hosts.Order().SequenceEqual(hosts.Order()))
                return step.View.ViewNumber;
            await step.Replaced.Task.ConfigureAwait(false);
        }
    }

    private void OnServing(ReplicaAgentProtocol.ViewServing view)
    {
        var last = _newest;
        _newest = new(view);
        last.Replaced.SetResult();
    }

    private sealed record Step(ReplicaAgentProtocol.ViewServing View)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(ServingViews views) => Receive<ReplicaAgentProtocol.ViewServing>(views.OnServing);
    }
}
