namespace Checkpoint.Protocol;

/// <summary>
/// The state that a passivated entity stores in the replicas of an incarnation, because it is not in the journal. The entity's next run
/// removes the note before it changes anything, so an existing note is always current.
/// </summary>
/// <param name="WakeAfter">
/// Nanoseconds from the sending of the note until the retention ends; <see cref="AisTime.End"/> if no retention is running.
/// </param>
public sealed record EntityNote(long WakeAfter, IReadOnlyList<NotedOpener> Openers)
{
    /// <summary>An entity with more openers is not passivated.</summary>
    public const int OpenersMax = 64;

    private const int OpenerMinBytes = 12 + 16 + 8 + 4;

    internal static void Write(WireWriter to, EntityNote? note)
    {
        to.Bool(note is not null);
        if (note is null)
            return;
        to.I64(note.WakeAfter);
        to.List(note.Openers, static (to, opener) =>
        {
            to.Host(opener.Host);
            to.Session(opener.Session);
            to.U64(opener.Handle);
            to.U32((uint)opener.Flags);
        });
    }

    internal static EntityNote? Read(ref WireReader from) => from.Bool()
        ? new(from.I64(), from.List(OpenerMinBytes, static (ref from) => new NotedOpener(from.Host(), from.Session(), from.U64(), (OpenFlags)from.U32())))
        : null;
}

/// <summary>One open handle of an incarnation.</summary>
public readonly record struct NotedOpener(HostId Host, SessionId Session, ulong Handle, OpenFlags Flags);
