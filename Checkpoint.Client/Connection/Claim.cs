using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>Who owns the section of a leadership.</summary>
internal enum Standing
{
    Own,
    Others,
    Free,
    Unknown,
}

/// <summary>What a host has answered to <see cref="SessionProtocol.FindOwner"/>.</summary>
/// <param name="Lease">For how long the host was sure of the cluster, less the drift of its clock.</param>
/// <param name="AskedAt">The host answered after this timestamp, so the lease lasts from then on at least.</param>
internal sealed record Claim(Standing Standing, long Fencing = 0, TimeSpan Lease = default, long AskedAt = 0)
{
    /// <summary>By which this program's clock may be slower than that of its host, in percent: as much as hosts grant each other.</summary>
    private const int DriftPercent = 10;

    public static Claim Of(SessionProtocol.Answer answer, long askedAt) => answer switch
    {
        { Body: SessionProtocol.SectionOwned { IsAsker: true } owned } =>
            new(Standing.Own, owned.Owner.Fencing, AisTime.ToTimeSpan(owned.Lease / 100 * (100 - DriftPercent)), askedAt),
        { Body: SessionProtocol.SectionOwned } or { Status: AisStatus.BadOperation } => new(Standing.Others),
        { Status: AisStatus.NotExist } => new(Standing.Free),
        _ => new(Standing.Unknown),
    };
}
