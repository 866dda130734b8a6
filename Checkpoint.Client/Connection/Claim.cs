using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>Who owns the section that represents a leadership.</summary>
internal enum Ownership
{
    Own,
    Others,
    Free,
    Unknown,
}

/// <summary>What a host has answered to <see cref="SessionProtocol.FindOwner"/>.</summary>
/// <param name="Lease">What was left of the host's own lease, less the allowed clock drift.</param>
/// <param name="AskedAt">The host answered after this timestamp, so it is safe to count the lease from here.</param>
internal sealed record Claim(Ownership Ownership, long Fencing = 0, TimeSpan Lease = default, long AskedAt = 0)
{
    /// <summary>
    /// How much slower than its host's clock this program's clock may run, in percent. Hosts allow each other the same drift.
    /// </summary>
    private const int DriftPercent = 10;

    public static Claim Of(SessionProtocol.Answer answer, long askedAt) => answer switch
    {
        { Body: SessionProtocol.SectionOwned { IsAsker: true } owned } =>
            new(Ownership.Own, owned.Owner.Fencing, AisTime.ToTimeSpan(owned.Lease / 100 * (100 - DriftPercent)), askedAt),
        { Body: SessionProtocol.SectionOwned } or { Status: AisStatus.BadOperation } => new(Ownership.Others),
        { Status: AisStatus.NotExist } => new(Ownership.Free),
        _ => new(Ownership.Unknown),
    };
}
