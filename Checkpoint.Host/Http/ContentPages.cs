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
    /// <summary>Changes in one answer.</summary>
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
                "/content/checkpoints" => Checkpoints(Search()),
                "/content/sections" => Sections(Incarnation(), Search()),
                "/content/bytes" => Bytes(Incarnation(), Section(), Number("offset") ?? 0),
                "/content/key" => Key(Incarnation(), Section(), Number("first") ?? 0),
                "/content/changes" => Changes(Incarnation(), Number("after")),
                _ => new HttpAnswer(404, "there are checkpoints, sections, bytes, key, changes, refusals and alarms\n"),
            };
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return new HttpAnswer(400, "a parameter of the request is malformed\n");
        }
        catch (CheckpointException e)
        {
            return RefusalOf(e.Status, isOfSection: request.Path == "/content/bytes");
        }
        catch (AskTimeoutException)
        {
            return new HttpAnswer(503, "the host's replication does not respond\n");
        }

        NameSearch Search() => new(request.Parameter("filter"), Number("first") ?? 0);

        IncarnationId Incarnation() => new(Guid.Parse(request.Parameter("checkpoint")));

        SectionId Section() => request.Parameter("section") is { Length: > 0 } digits ? new SectionId(Convert.FromHexString(digits)) : SectionId.Default;

        long? Number(string name) => request.Parameter(name) is { Length: > 0 } digits ? long.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture) : null;
    }

    /// <summary>The agent words its reasons for programs and logs, so the page gets its own.</summary>
    private static HttpAnswer RefusalOf(AisStatus status, bool isOfSection) => status switch
    {
        AisStatus.NotExist => new(404, isOfSection ? "the section or its checkpoint is gone\n" : "the checkpoint is gone\n"),
        AisStatus.TryAgain or AisStatus.Timeout => new(503, "the host cannot read the checkpoint now, and the page keeps trying\n"),
        _ => new(503, "the host cannot read the checkpoint. Look for the cause with 'checkpoint status'\n"),
    };

    private HttpAnswer Checkpoints(NameSearch search)
    {
        var all = Ask<AgentStatus>(node.Services.Agent, new GetAgentStatus(0)).Incarnations;
        var (count, first, found) = search.Find(all, one => one.Name.ToString());
        return HttpAnswer.Json(new
        {
            Count = count,
            First = first,
            Step = NameSearch.RowsMax,
            Rows = found.Select(one => new
            {
                Id = one.Incarnation.ToString(),
                Name = one.Name.ToString(),
                one.Unlinked,
                one.Sections,
                Bytes = one.BytesUsed,
            }),
        });
    }

    private HttpAnswer Sections(IncarnationId incarnation, NameSearch search)
    {
        if (node.Services.Memory.IsNearlyOver)
            return new HttpAnswer(503, "the host has no memory for a list now\n");
        var all = Read<QueryResult.Listed>(incarnation, new QueryBody.List(SectionsChosen.Any, 0)).Ids;
        var (count, first, found) = search.Find(all, id => id.ToString());
        var described = Describe(incarnation, found);
        using var snapshot = node.Services.Machine?.TrySnapshot(incarnation, found);
        return HttpAnswer.Json(new
        {
            Count = count,
            First = first,
            Step = NameSearch.RowsMax,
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
        if (Describe(incarnation, [id]).FirstOrDefault() is not { Size: var size, ExpirationTime: var expiration })
            return new HttpAnswer(404, "there is no such section\n");
        if (offset >= size)
            offset = Math.Max(0, size - 1) / BytesMax * BytesMax;
        var data = size == 0 ? default : Read<QueryResult.Read>(incarnation, new QueryBody.Read([new ReadElement(id, offset, Math.Min(BytesMax, size - offset))])).Data[0];
        return HttpAnswer.Json(new
        {
            Size = size,
            Offset = offset,
            Step = BytesMax,
            Data = Convert.ToHexStringLower(data.Span),
            Text = size == 0 ? null : TextOf(incarnation, id, size),
            Expires = expiration == AisTime.End ? (long?)null : expiration / AisTime.NanosecondsPerMillisecond,
        });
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

    private static string NameOf(SectionId id) => id.ToString() is var name && name.Length > NameMaxChars ? $"{name[..NameMaxChars]}…" : name;

    private IEnumerable<SectionDescriptor> Describe(IncarnationId incarnation, SectionId[] ids) =>
        Read<QueryResult.SectionsDescribed>(incarnation, new QueryBody.DescribeSections(ids)).Descriptors.OfType<SectionDescriptor>();

    private T Read<T>(IncarnationId incarnation, QueryBody body)
        where T : QueryResult =>
        (T)Ask<QueryAnswer>(node.Services.Agent, new Query(0, incarnation, body, node.Services.Clock.GetTimestamp() + AisTime.FromTimeSpan(Patience / 2))).Result;

    private static T Ask<T>(IActorRef whom, AgentCommand command)
    {
        var reply = whom.Ask<IReply>(command, Patience).GetAwaiter().GetResult();
        return reply.Status == AisStatus.Ok ? (T)reply : throw new CheckpointException(reply.Status, reply.Reason ?? "refused");
    }
}
