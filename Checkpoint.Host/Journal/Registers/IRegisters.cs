namespace Checkpoint.Host.Journal;

/// <summary>Writes <paramref name="value"/> if the register has not changed since it was read.</summary>
/// <param name="mayExpire">The value only fences late writers, and need not be kept forever.</param>
/// <returns>The register with that value; null if it had changed.</returns>
/// <exception cref="RegisterException">It was refused, or the outcome is unknown.</exception>
public delegate Task<Register?> CompareAndSet(byte[] value, bool mayExpire);

/// <summary>Named values with linearizable reads and compare-and-set.</summary>
public interface IRegisters
{
    /// <exception cref="RegisterException">There was no answer in time, or a refusal.</exception>
    Task<Register> ReadAsync(string key);
}

/// <param name="Value">Empty if nothing was written yet.</param>
public sealed record Register(ReadOnlyMemory<byte> Value, CompareAndSet TryReplaceAsync);
