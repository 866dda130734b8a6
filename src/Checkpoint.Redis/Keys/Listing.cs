using System.Text;

namespace Checkpoint.Redis;

/// <summary>Which keys a KEYS, SCAN or RANDOMKEY wants. The listing goes on until one of its three limits is reached.</summary>
/// <param name="Pattern">Null: all.</param>
/// <param name="Type">As TYPE names it; null: any.</param>
internal sealed record ListingRequest(uint Cursor, string? Pattern, string? Type)
{
    public long VisitedMax { get; init; } = long.MaxValue;

    public long FoundMax { get; init; } = long.MaxValue;

    public int PagesMax { get; init; } = int.MaxValue;

    public bool Chooses(SectionId id, KeyType type) =>
        !id.IsDefault && (Type is null || Type == RedisKeys.NameOf(type)) && (Pattern is null || Matches(Pattern, id));

    private static bool Matches(string pattern, SectionId id)
    {
        Span<byte> bytes = stackalloc byte[pattern.Length];
        Encoding.Latin1.GetBytes(pattern, bytes);
        return Glob.Matches(bytes, id.Bytes.Span);
    }
}

/// <param name="Next">The cursor from which to go on; 0 at the end.</param>
internal sealed record Listing(uint Next, IReadOnlyList<SectionId> Ids);

/// <summary>A command needs a listing that has not been made.</summary>
internal sealed class ListingException(ListingRequest request) : WaitException
{
    public ListingRequest Request => request;
}
