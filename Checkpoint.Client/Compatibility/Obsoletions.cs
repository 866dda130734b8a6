namespace Checkpoint.Client.Compatibility;

/// <summary>
/// This folder keeps programs compiling that were written for the first release; docs/OLDER-RELEASES.md describes it for users.
/// Everything public in it is obsolete and forwards to the current API.
/// </summary>
internal static class Obsoletions
{
    /// <summary>The id of all these warnings, so that an application can silence them and no others.</summary>
    public const string Id = "CKPT0001";
}
