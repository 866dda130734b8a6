namespace Checkpoint.Hosting;

/// <summary>Who a host inside an application is. By itself each is a cluster of its own, on this machine's loopback address.</summary>
public sealed class CheckpointHostOptions
{
    /// <summary>What operators call the host, in <c>status</c> and in logs. 1 to 64 characters of A-Z a-z 0-9 . _ -</summary>
    /// <value>By default the machine's name.</value>
    public string NodeName { get; set; } = Environment.MachineName;

    /// <summary>The address that other hosts reach this one at. One that other machines reach needs mutual TLS (<see cref="Hocon"/>).</summary>
    public string Hostname { get; set; } = "127.0.0.1";

    /// <summary>The port there.</summary>
    /// <value>0: one that is free as the host starts, for a host that no other has to know.</value>
    public int Port { get; set; }

    /// <summary>The hosts that this one joins, as <c>ckpt-a:4711</c>: the same list for each of them, itself included.</summary>
    /// <value>Empty: nobody but itself.</value>
    public IList<string> Seeds { get; set; } = [];

    /// <summary>
    /// Where the host keeps its store, its socket, its journal and its secret. One host each; hosts of one machine that form a cluster
    /// share journal and secret by <see cref="Hocon"/>.
    /// </summary>
    /// <value>
    /// Empty: a directory below <c>~/.local/state/checkpoint</c> that belongs to this application's path and <see cref="NodeName"/>.
    /// </value>
    public string DataDirectory { get; set; } = "";

    /// <summary>
    /// For tests: the content is only in memory, and a temporary directory that goes with the host replaces <see cref="DataDirectory"/>.
    /// </summary>
    public bool IsTemporary { get; set; }

    /// <summary>
    /// Whatever else a host's file may say, and stronger than the other options: <c>checkpoint { journal { kind = postgresql, ... }, tls { ... } }</c>.
    /// <c>hocon/checkpoint.reference.conf</c> has every key.
    /// </summary>
    public string Hocon { get; set; } = "";

    internal CheckpointHostOptions WithPort(int port)
    {
        var options = (CheckpointHostOptions)MemberwiseClone();
        options.Port = port;
        return options;
    }
}
