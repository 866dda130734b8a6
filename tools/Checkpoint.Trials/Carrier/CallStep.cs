namespace Checkpoint.Trials.Carrier;

/// <summary>What a write does to the section of a call: it creates, overwrites or deletes it.</summary>
public enum CallStep
{
    Begin,

    /// <summary>It creates the section without data.</summary>
    Reserve,
    Change,
    End,
}
