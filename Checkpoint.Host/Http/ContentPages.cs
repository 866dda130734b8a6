using System.Buffers;
using System.Globalization;
using System.Text.Unicode;
using Akka.Actor;
using Checkpoint.Actors.Node;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Host.Http;

/// <summary>
/// <c>/content/...</c>: checkpoints, sections, bytes and changes, for whom <see cref="ContentGuard"/> has let in. It asks the agent and opens nothing, so looking at a
/// checkpoint does not stop its retention. Times are milliseconds since 1970 UTC.
/// </summary>
public sealed class ContentPages(CheckpointNode node)
{
    /// <summary>Rows of a list; a filter finds the others.</summary>
    private const int RowsMax = 100;

    private const int BytesMax = 256;
    private const int TextMaxBytes = 16 * 1024;

    /// <summary>A longer id does not fit into a request as hexadecimal digits.</summary>
    private const int IdMaxBytes = 2048;

    private const int NameMaxChars = 200;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <returns>JSON; else 400 for a wrong parameter, 404 for what is not there, 503 while the host cannot say.</returns>
    public HttpAnswer Answer(HttpRequest request)
    {
        try
        {
            return request.Path switch
            {
                "/content/checkpoints" => Checkpoints(request.Parameter("filter")),
                "/content/sections" => Sections(Incarnation(), request.Parameter("filter")),
                "/content/bytes" => Bytes(Incarnation(), Section(), Number("offset") ?? 0),
                "/content/key" => Key(Incarnation(), Section(), Number("first") ?? 0),
                "/content/changes" => Changes(Incarnation(), Number("after")),
                _ => new HttpAnswer(404, "there are checkpoints, sections, bytes, key, changes and refusals\n"),
            };
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return new HttpAnswer(400, $"{e.Message}\n");
        }
        catch (CheckpointException e)
        {
            return new HttpAnswer(e.Status == AisStatus.NotExist ? 404 : 503, $"{e.Message}\n");
        }
        catch (AskTimeoutException)
        {
            return new HttpAnswer(503, "the host's replication does not respond\n");
        }

        IncarnationId Incarnation() => new(Guid.Parse(request.Parameter("checkpoint")));

        SectionId Section() => request.Parameter("section") is { Length: > 0 } digits ? new SectionId(Convert.FromHexString(digits)) : SectionId.Default;

        long? Number(string name) => request.Parameter(name) is { Length: > 0 } digits ? long.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture) : null;
    }

    private HttpAnswer Checkpoints(string filter)
    {
        var (count, first) = FirstOf(Ask<AgentStatus>(node.Services.Agent, new GetAgentStatus(0)).Incarnations, one => one.Name.ToString(), filter);
        return HttpAnswer.Json(new
        {
            Count = count,
            Rows = first.Select(one => new { Id = one.Incarnation.ToString(), Name = one.Name.ToString(), one.Unlinked, one.Sections, Bytes = one.BytesUsed }),
        });
    }

    private HttpAnswer Sections(IncarnationId incarnation, string filter)
    {
        if (node.Services.Memory.IsNearlyOver)
            return new HttpAnswer(503, "the host has no memory for a list now\n");
        var (count, first) = FirstOf(Read<QueryResult.Listed>(incarnation, new QueryBody.List(SectionsChosen.Any, 0)).Ids, id => id.ToString(), filter);
        var described = Describe(incarnation, first);
        using var snapshot = node.Services.Machine?.TrySnapshot(incarnation, first);
        return HttpAnswer.Json(new
        {
            Count = count,
            Rows = described.Select(section => new
            {
                Id = section.Id.Length <= IdMaxBytes ? Convert.ToHexStringLower(section.Id.Bytes.Span) : null,
                Name = NameOf(section.Id),
                Type = KeyPage.TypeOf(snapshot, section.Id),
                Bytes = section.Size,
                Corrupted = section.State == SectionState.Corrupted,
                Updated = section.LastUpdate / AisTime.NanosecondsPerMillisecond,
            }),
        });
    }

    private HttpAnswer Key(IncarnationId incarnation, SectionId id, long first)
    {
        // A snapshot needs no lease, so this query keeps a host that is cut off from showing old content.
        if (!Describe(incarnation, [id]).Any())
            return new HttpAnswer(404, "there is no such key\n");
        using var snapshot = node.Services.Machine?.TrySnapshot(incarnation, [id]);
        return snapshot is null
            ? new HttpAnswer(503, "this host cannot read the key now: it is busy, or has no full replica\n")
            : KeyPage.Answer(snapshot, id, first, AisTime.Now(node.Services.Clock));
    }

    /// <param name="offset">Behind the section's end: its last bytes are shown.</param>
    private HttpAnswer Bytes(IncarnationId incarnation, SectionId id, long offset)
    {
        if (Describe(incarnation, [id]).FirstOrDefault() is not { Size: var size })
            return new HttpAnswer(404, "there is no such section\n");
        if (offset >= size)
            offset = Math.Max(0, size - 1) / BytesMax * BytesMax;
        var data = size == 0 ? default : Read<QueryResult.Read>(incarnation, new QueryBody.Read([new ReadElement(id, offset, Math.Min(BytesMax, size - offset))])).Data[0];
        return HttpAnswer.Json(new { Size = size, Offset = offset, Step = BytesMax, Data = Convert.ToHexStringLower(data.Span), Text = size == 0 ? null : TextOf(incarnation, id, size) });
    }

    /// <returns>The start of the section; null unless that is UTF-8 without control characters other than white space.</returns>
    private string? TextOf(IncarnationId incarnation, SectionId id, long size)
    {
        var start = Read<QueryResult.Read>(incarnation, new QueryBody.Read([new ReadElement(id, 0, Math.Min(TextMaxBytes, size))])).Data[0];
        var letters = new char[start.Length];
        var status = Utf8.ToUtf16(start.Span, letters, out _, out var length, replaceInvalidSequences: false, isFinalBlock: size <= TextMaxBytes);
        var text = new string(letters, 0, length);
        return status == OperationStatus.InvalidData || text.Any(letter => char.IsControl(letter) && !char.IsWhiteSpace(letter)) ? null : text;
    }

    /// <param name="after">The position of an earlier answer, of whatever host; null: from now on.</param>
    private HttpAnswer Changes(IncarnationId incarnation, long? after)
    {
        var agent = node.Services.Agent;
        var tracked = Ask<Tracked>(node.System.ActorOf(Props.Create(() => new ChangesQuestion(agent, Patience))), new TrackFrom(0, incarnation, after));
        return HttpAnswer.Json(new
        {
            tracked.Position,
            Gap = tracked.Missed is not { Count: <= RowsMax },
            Rows = (tracked.Missed ?? []).OrderBy(one => one.Position).TakeLast(RowsMax)
                .Select(one => new { one.Position, Name = NameOf(one.Change.Id), Kind = one.Change.Kind.ToString() }),
        });
    }

    /// <returns>How many names contain the filter, and the first of them in their order. No more than these are kept meanwhile.</returns>
    private static (int Count, T[] First) FirstOf<T>(IEnumerable<T> all, Func<T, string> nameOf, string filter)
    {
        var (count, first) = (0, new PriorityQueue<T, string>(Comparer<string>.Create((one, other) => string.CompareOrdinal(other, one))));
        foreach (var one in all)
        {
            var name = nameOf(one);
            if (!name.Contains(filter, StringComparison.Ordinal))
                continue;
            if (++count > RowsMax)
                first.EnqueueDequeue(one, name);
            else
                first.Enqueue(one, name);
        }

        return (count, [.. first.UnorderedItems.OrderBy(item => item.Priority, StringComparer.Ordinal).Select(item => item.Element)]);
    }

    private static string NameOf(SectionId id) => id.ToString() is var name && name.Length > NameMaxChars ? $"{name[..NameMaxChars]}…" : name;

    private IEnumerable<SectionDescriptor> Describe(IncarnationId incarnation, SectionId[] ids) =>
        Read<QueryResult.SectionsDescribed>(incarnation, new QueryBody.DescribeSections(ids)).Descriptors.OfType<SectionDescriptor>();

    private T Read<T>(IncarnationId incarnation, QueryBody body)
        where T : QueryResult =>
        (T)Ask<QueryAnswer>(node.Services.Agent, new Query(0, incarnation, body, node.Services.Clock.GetTimestamp() + AisTime.FromTimeSpan(Patience / 2))).Result;

    private static T Ask<T>(IActorRef whom, ICommand command)
    {
        var reply = whom.Ask<IReply>(command, Patience).GetAwaiter().GetResult();
        return reply.Status == AisStatus.Ok ? (T)reply : throw new CheckpointException(reply.Status, reply.Reason ?? "refused");
    }
}
