using System.Data.Common;
using System.Text;
using Checkpoint.AspireHosting;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>A cluster on this machine, which <c>checkpoint serve</c> runs.</summary>
public sealed class CheckpointResource : ExecutableResource, IResourceWithConnectionString
{
    internal CheckpointResource(string name, string appHostDirectory, ClusterPorts ports)
        : base(name, "checkpoint", appHostDirectory)
    {
        Ports = ports;

        // The directory holds secrets, and version control usually ignores obj.
        DataDirectory = Path.Combine(appHostDirectory, "obj", "checkpoint", name);
    }

    /// <summary>The directory with the cluster's content, secrets and logs.</summary>
    public string DataDirectory { get; internal set; }

    /// <summary>The connection string for Checkpoint.Client.</summary>
    public ReferenceExpression ConnectionStringExpression
    {
        get
        {
            var text = new StringBuilder(string.Join(',', Ports.HostAddresses));
            DbConnectionStringBuilder.AppendKeyValuePair(text, "SecretFile", Path.Combine(DataDirectory, "secret"));
            return ReferenceExpression.Create($"{text.ToString()}");
        }
    }

    internal ClusterPorts Ports { get; }
}
