namespace Checkpoint.Trials.Restarts;

/// <summary>A client that writes all the time.</summary>
public interface IWriter : IAsyncDisposable
{
    string Name { get; }

    /// <summary>The <c>node-name</c> of the host that serves it now; empty while none does.</summary>
    string HostName { get; }

    /// <summary>Since the last call of this.</summary>
    Task<Gap> TakeGapAsync();

    /// <summary>
    /// What was not answered with OK ("error ..."), what is not as acknowledged ("lost ..."), and opens and closes of more than 0.5 s ("slow ..."), since the last
    /// call of this.
    /// </summary>
    IReadOnlyList<string> TakeFaults();

    /// <summary>Writes no more, and has held everything against what was acknowledged.</summary>
    Task EndAsync();
}
