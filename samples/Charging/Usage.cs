using System.Text.Json.Serialization;
using Checkpoint;

namespace Charging;

/// <summary>Adds units to a session. The caller numbers the requests of a session from 1, and repeats each until it is answered.</summary>
internal sealed record Charge(SectionId Session, long Number, long Units);

/// <summary>The content of each section: the counters of one session, or their sums.</summary>
/// <param name="Due">When a timer bills the session; null if all its units are billed.</param>
internal sealed record Usage(long Requests, long Used, long Billed, DateTimeOffset? Due)
{
    public static readonly Usage None = new(0, 0, 0, null);

    public Usage Add(long units) => this with { Requests = Requests + 1, Used = Used + units };

    public Usage Bill(long units) => this with { Billed = Billed + units, Due = null };
}

[JsonSerializable(typeof(Usage))]
internal sealed partial class UsageJson : JsonSerializerContext;
