using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>One key of a Redis, as the change that stores it, or with the reason why there is none.</summary>
internal sealed record SourceKey(byte[] Name, ContentOp.Set? Change, string? Problem)
{
    /// <summary>The value of a collection above 64 MiB, whose change then has no data.</summary>
    public PagedImage? Large { get; init; }

    /// <summary>Null for a string.</summary>
    public CollectionValue? Elements { get; init; }

    /// <summary>The name as reports show it.</summary>
    public string Text => ByteText.Of(Name);
}
