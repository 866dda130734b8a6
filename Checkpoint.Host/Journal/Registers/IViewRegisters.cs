using Checkpoint.Protocol;

namespace Checkpoint.Host.Journal;

/// <summary>The registers of a system outside the cluster, which decides the views.</summary>
public interface IViewRegisters : IRegisters, IDisposable
{
    /// <summary>Checks the health of its servers.</summary>
    /// <returns>Null if nothing is wrong.</returns>
    Task<Alarm?> CheckAsync();
}
