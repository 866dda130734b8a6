using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>What <c>watch</c> prints: a line a section changed, or one for a gap.</summary>
public static class ChangeView
{
    public static void Write(Terminal terminal, SessionProtocol.Changed changed, bool json)
    {
        foreach (var change in changed.Changes)
        {
            if (json)
                JsonOutput.Line(terminal, JsonOf(changed.Position, change), ViewShapes.Default.ChangeJson);
            else
                terminal.Out.WriteLine($"{changed.Position,8}  {WordOf(change.Kind),-11}  {change.Id}{Extent(change)}");
        }
    }

    public static void Write(Terminal terminal, SessionProtocol.Gap gap, bool json)
    {
        if (json)
            JsonOutput.Line(terminal, new(gap.Position, "gap"), ViewShapes.Default.GapJson);
        else
            terminal.Out.WriteLine($"{gap.Position,8}  {terminal.Style.Bad("gap")}          changes up to here were skipped: this reader was too slow");
    }

    private static ChangeJson JsonOf(long position, SectionChange change) =>
        new(position, WordOf(change.Kind), SectionsView.IdText(change.Id), change.Offset, change.Size);

    private static string Extent(SectionChange change) => change.Kind is SectionChangeKind.Deleted or SectionChangeKind.Expired or SectionChangeKind.OwnerEnded
        ? ""
        : $"  offset {change.Offset}  {change.Size} bytes";

    private static string WordOf(SectionChangeKind kind) => kind switch
    {
        SectionChangeKind.Created => "created",
        SectionChangeKind.Written => "written",
        SectionChangeKind.Overwritten => "overwritten",
        SectionChangeKind.Deleted => "deleted",
        SectionChangeKind.Expired => "expired",
        SectionChangeKind.OwnerEnded => "owner-ended",
        _ => $"kind {(byte)kind}",
    };
}

internal sealed record ChangeJson(long Position, string Change, string Id, long Offset, long Size);

internal sealed record GapJson(long Position, string Change);
