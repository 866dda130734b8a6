using Checkpoint.Protocol;

namespace Checkpoint.Simulation.Names;

/// <summary>One call of one program, and what came of it.</summary>
internal sealed class SimCall(SimProgram program, CheckpointName name, SessionProtocol.Command command, IncarnationId incarnation, long invokedAt)
{
    public SimProgram Program => program;

    public CheckpointName Name => name;

    public SessionProtocol.Command Command => command;

    /// <summary>Of the handle that it is about, or that it attaches to; the default value when it is about the name.</summary>
    public IncarnationId Incarnation => incarnation;

    public long InvokedAt => invokedAt;

    /// <summary>A close: the judge counted it as open until then. An earlier one that ended in TIMEOUT may have closed it.</summary>
    public bool WasOpen { get; set; }

    /// <summary>Null while it is under way.</summary>
    public AisStatus? Status { get; set; }

    /// <summary>Rows of the journal that say that they are this call's doing.</summary>
    public int Rows { get; set; }

    public override string ToString() => $"{command} of {name}, asked at {invokedAt / SimProfile.Millisecond} ms, {Status}";
}
