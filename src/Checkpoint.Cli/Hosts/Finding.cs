using System.Text.Json.Serialization;

namespace Checkpoint.Cli.Hosts;

/// <summary>What <c>doctor</c> has found.</summary>
/// <param name="What">Is wrong, with value and limit.</param>
/// <param name="Next">What to do about it.</param>
public sealed record Finding(string What, string Next)
{
    /// <summary>The host works as it is, so it does not fail the command.</summary>
    [JsonIgnore]
    public bool IsNote { get; init; }
}
