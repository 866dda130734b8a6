namespace Checkpoint.Protocol;

/// <summary>A configuration text cannot be read. The message names the file, the line and the cure, and never a value: that may be a password.</summary>
public sealed class HoconException(string message) : FormatException(message);
