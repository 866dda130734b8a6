namespace Checkpoint.Protocol;

/// <summary>
/// What the handler of a message returns in place of void. Only a switch expression fails the build when it lacks a case of a
/// <c>closed</c> record, and its arms need a value.
/// </summary>
public enum Handled
{
    /// <summary>The only value.</summary>
    Yes,
}
