namespace Checkpoint.Protocol;

/// <summary>
/// What one host knows of the writes that programs have made to a checkpoint. Unlike the content, it shows deletions too.
/// Times are nanoseconds since 1970 UTC.
/// </summary>
/// <param name="KnownSince">The host has seen each write since then; 0 if it has seen all.</param>
/// <param name="LastWrite">0 if it has seen none.</param>
/// <param name="SoleWriter">The session that has made all the writes that it has seen; otherwise the default.</param>
internal readonly record struct WriteHistory(long KnownSince, long LastWrite, SessionId SoleWriter)
{
    public static WriteHistory Unknown => new(AisTime.End, 0, default);

    public static WriteHistory Unwritten => default;

    public bool MayHaveWrites => MayHaveWritesAfter(0);

    public WriteHistory After(SessionId writer, long time) =>
        new(KnownSince, Math.Max(time, 1), LastWrite == 0 || SoleWriter == writer ? writer : default);

    public bool MayHaveWritesAfter(long time) => LastWrite > time || KnownSince > time;

    public bool IsOnlyBy(IReadOnlyList<SessionId> sessions) => KnownSince == 0 && sessions.Contains(SoleWriter);
}
