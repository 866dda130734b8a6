using Akka.Actor;
using Akka.DistributedData;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Stale;

/// <summary>
/// Answers the stale reads of one session from this host's DistributedData map. It needs no lease, no journal and no other host. It works
/// on one read at a time, so a client holds at most one copy that is not yet counted against its memory.
/// <code>
///   name --> incarnation --Locate--> SectionMap --> Get(ReadLocal) for each bucket --> section
///                           ^--- the section has more pages, or a bucket has another snapshot ---'
/// </code>
/// </summary>
internal sealed class StaleReader : ReceiveActor
{
    /// <summary>After so many rounds the answer is TRY_AGAIN, and the session asks again after a pause.</summary>
    private const int RoundsMax = 4;

    private readonly IActorRef _replicator = DistributedData.Get(Context.System).Replicator;
    private readonly Queue<Order> _orders = new();
    private readonly NodeServices _node;
    private readonly ByteAccount _answers;
    private SectionMapProtocol.Locate? _wanted;
    private MapSection? _section;
    private int _bucketsLeft;
    private int _rounds;

    /// <param name="answers">The session's budget for answers.</param>
    public StaleReader(NodeServices node, ByteAccount answers)
    {
        _node = node;
        _answers = answers;
        Receive<Order>(OnOrder);
        Receive<Next>(_ => Begin(_orders.Peek()));
        Receive<SectionMapProtocol.Located>(OnLocated);
        Receive<GetSuccess>(found => OnBucket(found.Request, (Bucket)found.Data));
        Receive<NotFound>(missing => OnBucket(missing.Request, null));
    }

    public static Props Props(NodeServices node, ByteAccount answers) => Akka.Actor.Props.Create(() => new StaleReader(node, answers));

    private void OnOrder(Order order)
    {
        _orders.Enqueue(order);
        if (_orders.Count == 1)
            Begin(order);
    }

    private void Begin(Order order)
    {
        if (_node.Clock.GetTimestamp() >= order.Deadline)
        {
            Finish(AisStatus.TryAgain, "earlier stale reads of this client have taken its time");
            return;
        }

        var source = _node.Machine!.FindStaleSource(order.Read.Name);
        _rounds = 0;
        if (source.Status != AisStatus.Ok)
            Finish(source.Status, source.Reason);
        else if (source.IsEmpty)
            FinishAbsent($"section {order.Read.Section} does not exist"); // An empty table may never have given the map a part.
        else
            Locate(new(source.Incarnation, order.Read.Section, Pages: 0));
    }

    private void Locate(SectionMapProtocol.Locate wanted)
    {
        if (_rounds == RoundsMax)
        {
            Finish(AisStatus.TryAgain, $"the map of {_node.NodeName} has no consistent copy of the section yet");
            return;
        }

        _rounds++;
        _wanted = wanted;
        _node.Map.Tell(wanted);
    }

    private void OnLocated(SectionMapProtocol.Located located)
    {
        _section = new(_wanted!.Incarnation, _wanted.Section, located);
        _bucketsLeft = located.Parts.Count;
        foreach (var part in located.Parts)
            _replicator.Tell(Dsl.Get(part.Key, ReadLocal.Instance, part));
        if (_bucketsLeft == 0)
            Assemble(_wanted, _section);
    }

    private void OnBucket(object? request, Bucket? bucket)
    {
        _section!.Add((SectionMapProtocol.LocatedPart)request!, bucket);
        _bucketsLeft--;
        if (_bucketsLeft == 0)
            Assemble(_wanted!, _section);
    }

    private void Assemble(SectionMapProtocol.Locate wanted, MapSection section)
    {
        if (!section.TryOutline(out var found))
            Locate(wanted);
        else if (found is not { } outline)
            FinishAbsent($"section {wanted.Section} does not exist");
        else if (outline.IsCorrupted)
            FinishAbsent(ContentCheck.CorruptedReason(wanted.Section));
        else if (outline.Size > ContentLimits.SectionSizeMaxBytes)
            Finish(AisStatus.NoResources, ContentCheck.LargeReason(wanted.Section, outline.Size));
        else if (SectionPages.CountOf(outline.Size) > wanted.Pages)
            Locate(wanted with { Pages = SectionPages.CountOf(outline.Size) });
        else
            Copy(wanted, section, outline);
    }

    private void Copy(SectionMapProtocol.Locate wanted, MapSection section, SectionOutline outline)
    {
        var room = new Reservation(_answers);
        if (!room.TryReserve(outline.Size))
        {
            Finish(room.IsHopeless ? AisStatus.NoMemory : AisStatus.TryAgain, room.Refused);
            return;
        }

        var bytes = new byte[outline.Size];
        var isCopied = section.TryCopy(bytes);
        room.Release(); // The session reserves the bytes again, until they are sent.
        var head = new SectionHead(outline.Sequence, outline.ExpirationTime, outline.LastUpdate);
        if (isCopied)
            Finish(AisStatus.Ok, null, new SessionProtocol.StaleSection(wanted.Incarnation, head, bytes));
        else
            Locate(wanted);
    }

    private void FinishAbsent(string reason) => Finish(AisStatus.NotExist, reason, erroneousIndex: 0);

    private void Finish(AisStatus status, string? reason, SessionProtocol.Result? body = null, int erroneousIndex = -1)
    {
        Context.Parent.Tell(new Done(_orders.Dequeue().Number, status, reason, body, erroneousIndex));
        _section = null;
        if (_orders.Count > 0)
            Self.Tell(new Next());
    }

    internal sealed record Order(ulong Number, SessionProtocol.ReadStale Read, long Deadline) : INoSerializationVerificationNeeded;

    internal sealed record Done(ulong Number, AisStatus Status, string? Reason, SessionProtocol.Result? Body, int ErroneousIndex)
        : INoSerializationVerificationNeeded;

    private sealed record Next : INoSerializationVerificationNeeded;
}
