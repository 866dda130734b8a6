using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Store;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Transcripts;

/// <summary>One run of one host of a transcript.</summary>
internal sealed class TranscriptHost(string name, int run, MachineOptions options, StoreContents? store)
{
    public string Name { get; } = name;

    public int Run { get; } = run;

    public HostId Id { get; } = new($"{name}:1", run);

    /// <summary>Those in flight. A disk that has hung takes them in this order.</summary>
    public Queue<RedoBatch> RedoBatches { get; } = [];

    public HostMachine Machine => field ??= new(Id, options with { ContentFault = Work }, (ulong)(Name[0] * 1000 + Run), store: store);

    /// <summary>Its process is there, running or stopped.</summary>
    public bool IsAlive { get; set; } = true;

    /// <summary>The others' kernel would say so when it is dead.</summary>
    public bool IsNear { get; set; } = true;

    public HostRelease Release { get; init; } = ReleaseRole.Own;

    /// <summary>Of Akka's cluster.</summary>
    public bool IsMember { get; set; } = true;

    public bool IsStopped { get; set; }

    /// <summary>What happened to it while it was stopped.</summary>
    public Queue<Action> Waiting { get; } = new();

    /// <summary>The work on content that throws here.</summary>
    public ContentStep? Throws { get; set; }

    /// <summary>From when on its monotonic clock loses how much.</summary>
    public (long Since, long Percent) Slow { get; set; }

    public long ClockAt(long time) => time - ((time - Slow.Since) * Slow.Percent / 100);

    public override string ToString() => Name;

    private void Work(ContentStep step, CheckpointName checkpoint, ContentOp? op)
    {
        if (step == Throws)
            throw new InvalidOperationException("the transcript says so");
    }
}
