using Checkpoint.Client;
using Checkpoint.Client.Connection;

namespace Checkpoint.Cli.Connection;

/// <summary>The credentials of the options and of the environment. Those of a connection string come between the two.</summary>
internal sealed record Credentials(ClientProof OfOptions, ClientProof OfEnvironment)
{
    /// <param name="given">What a connection string has; null if there is none.</param>
    public ClientProof With(CheckpointClientOptions? given)
    {
        var written = given is null ? new("", "") : ClientProof.Of(given);
        return written with
        {
            SecretFile = First(OfOptions.SecretFile, written.SecretFile, OfEnvironment.SecretFile),
            Certificate = First(OfOptions.Certificate, written.UsesTls ? "" : OfEnvironment.Certificate),
            ServerName = First(OfOptions.ServerName, OfEnvironment.ServerName),
        };
    }

    private static string First(params string[] values) => Array.Find(values, value => value.Length > 0) ?? "";
}
