namespace Checkpoint.Client.Connection;

/// <summary>What a client's session carries.</summary>
internal enum SessionUse
{
    /// <summary>Everything but leaderships, which get a second session.</summary>
    Content,

    /// <summary>That second session. Its host ends it when it falls silent.</summary>
    Leaderships,

    /// <summary>Both. On the local socket, a frozen process keeps its leaderships.</summary>
    Everything,
}
