namespace Checkpoint.Hosting;

/// <summary>A host could not start; the message says what is wrong with its configuration, or what it has waited for.</summary>
public sealed class CheckpointHostException : Exception
{
    /// <summary>For a test of what an application does then.</summary>
    public CheckpointHostException(string message, Exception? inner = null)
        : base(message, inner)
    {
    }
}
