namespace Checkpoint.Client;

/// <summary>One period of leadership. A leader job can take it in its constructor.</summary>
/// <param name="fencing">See <see cref="Fencing"/>.</param>
public sealed class LeaderTerm(long fencing)
{
    /// <summary>Higher for each later leader. Send it with writes to other systems, so that they can reject a former leader.</summary>
    public long Fencing => fencing;
}
