namespace Checkpoint.Host.Logging;

/// <summary>What a line of the log looks like; <see cref="LineFormat"/> shows each.</summary>
public enum LogFormat
{
    Plain,
    Systemd,
    Json,
}
