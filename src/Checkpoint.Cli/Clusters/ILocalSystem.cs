using System.Net;
using System.Text.Json.Nodes;

namespace Checkpoint.Cli.Clusters;

/// <summary>The texts of three PEM files.</summary>
internal sealed record EtcdCredentials(string Certificate, string Key, string Authority);

/// <param name="Body">Null if the request has failed.</param>
internal sealed record EtcdAnswer(JsonNode? Body, string Failure = "");

/// <summary>All that an installation touches, so that a test can stand in for a machine.</summary>
internal interface ILocalSystem
{
    /// <summary>Comes before each absolute path; empty on a real machine.</summary>
    string Root { get; }

    TimeProvider Clock { get; }

    /// <returns>The output includes standard error.</returns>
    Task<(int ExitCode, string Output)> RunAsync(params string[] command);

    /// <returns>None for an unknown name.</returns>
    IReadOnlyList<IPAddress> AddressesOf(string name);

    bool HasAddress(IPAddress address);

    bool IsPortInUse(int port);

    Task<bool> CanConnectAsync(string name, int port);

    /// <summary>Calls etcd's JSON gateway. A request that has failed may have been applied.</summary>
    Task<EtcdAnswer> AskEtcdAsync(string url, JsonObject request, EtcdCredentials? credentials);

    /// <returns>The text of a member's metrics; null if it does not answer.</returns>
    Task<string?> ReadEtcdMetricsAsync(string url, EtcdCredentials credentials);

    /// <summary>Separates two tries of something that sends no event.</summary>
    Task PauseAsync();
}
