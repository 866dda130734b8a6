namespace Checkpoint.Protocol;

/// <summary>
/// What an expiration time that is past means to the client that names it (ais-ckpt 3.7). Whether it is past the orderer's clock says, and no other: the
/// clock of the client's host may differ.
/// </summary>
[Flags]
public enum PastExpiration : byte
{
    /// <summary>The section is due at once.</summary>
    IsDue = 0,

    /// <summary>A section that is created with it is kept for ever, if the time is over a year past.</summary>
    IsForEverAtCreate = 1,

    /// <summary>Setting it is INVALID_PARAM.</summary>
    IsRefusedAtSet = 2,
}
