using Checkpoint.Client.Compatibility;

namespace Checkpoint.Client;

public sealed partial record CheckpointClientOptions
{
    /// <summary>The former name of <see cref="ClientAddress"/>.</summary>
    [Obsolete("Use ClientAddress.", DiagnosticId = Obsoletions.Id)]
    public string Hostname { get => ClientAddress; init => ClientAddress = value; }
}
