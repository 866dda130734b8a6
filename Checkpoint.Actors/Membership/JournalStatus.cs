namespace Checkpoint.Actors.Views;

/// <summary>How the journal's views compare with the newest view that a host knows.</summary>
internal enum JournalStatus
{
    /// <summary>The journal has that view, or a successor of it.</summary>
    Current,

    /// <summary>
    /// The journal lost its newest rows and ends at an ancestor of that view, or is empty. Any host may write the view again.
    /// </summary>
    Behind,

    /// <summary>The journal ends at an older view, and the host cannot tell whether that is an ancestor.</summary>
    FarBehind,

    /// <summary>Other hosts have written other views in place of the lost rows, and may serve them.</summary>
    Diverged,
}
