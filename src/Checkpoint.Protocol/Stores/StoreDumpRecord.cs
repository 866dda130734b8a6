namespace Checkpoint.Protocol;

/// <summary>The record kinds that <c>checkpointd --dump-store</c> writes for the command line.</summary>
public enum StoreDumpRecord : byte
{
    /// <summary>Name, attributes, retention and creation time. Its sections follow.</summary>
    Checkpoint = 1,

    /// <summary>Id, expiration time and content.</summary>
    Section,

    /// <summary>A corrupted section; no fields.</summary>
    Corrupted,

    /// <summary>An ephemeral section; no fields.</summary>
    Ephemeral,
}
