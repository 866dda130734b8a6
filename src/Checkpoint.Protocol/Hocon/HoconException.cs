namespace Checkpoint.Protocol;

/// <summary>
/// A configuration text cannot be read. The message names the file, the line and the fix, but never a value, which may be a password.
/// </summary>
public sealed class HoconException(string message) : FormatException(message);
