namespace Checkpoint.Client.Connection;

/// <summary>Holds back an application's calls while its embedded host starts, so that their timeouts begin afterwards.</summary>
internal sealed class StartGate
{
    /// <summary>Calls go on when it completes, even with a failure.</summary>
    public Task Start { get; set; } = Task.CompletedTask;
}
