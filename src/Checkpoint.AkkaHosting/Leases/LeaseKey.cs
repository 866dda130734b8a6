using System.Security.Cryptography;
using System.Text;

namespace Checkpoint.Client;

/// <summary>The section of a lease, and what one owner writes to it: "SESSION INSTANCE OWNER".</summary>
internal sealed class LeaseKey
{
    private const string Prefix = "lease/";

    /// <summary>A longer name is replaced by its hash, in the same way on all nodes.</summary>
    private const int NameMaxBytes = 200;

    /// <summary>Two processes can have the same owner name, so this has a random part.</summary>
    private readonly string _owner;

    public LeaseKey(string lease, string owner)
    {
        var name = $"akka/{lease}";
        var bytes = Encoding.UTF8.GetBytes(name);
        if (bytes.Length > NameMaxBytes)
            name = $"akka#{Convert.ToHexStringLower(SHA256.HashData(bytes))}";
        Section = new SectionId(Prefix + name);
        _owner = $" {Guid.NewGuid():N} {owner}";
    }

    /// <summary>The reservation, which has no expiration time.</summary>
    public SectionId Section { get; }

    public static bool IsReservation(SectionId id) => Encoding.UTF8.GetString(id.Bytes.Span).StartsWith(Prefix, StringComparison.Ordinal);

    public static string SessionOf(SectionContent reservation) => Encoding.UTF8.GetString(reservation.Data.Span).Split(' ')[0];

    public byte[] ContentIn(string session) => Encoding.UTF8.GetBytes(session + _owner);

    public bool Owns(SectionContent reservation) =>
        Encoding.UTF8.GetString(reservation.Data.Span).EndsWith(_owner, StringComparison.Ordinal);
}
