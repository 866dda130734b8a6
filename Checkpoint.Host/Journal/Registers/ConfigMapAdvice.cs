using System.Net;
using System.Security.Authentication;
using System.Text.Json;
using Checkpoint.Host.Configuration;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Journal;

/// <summary>What an operator can do about a failed request to the API server. Only a patch passes admission, so only its advice names webhooks.</summary>
internal sealed class ConfigMapAdvice(KubernetesOptions options)
{
    public const string Throttled = "reduce the load of the API server, or give the pod's service account a higher priority with a FlowSchema";

    private const string ServerHealth = "check the health of the API server and of its etcd";

    public string Token => $"check that {options.TokenFile} has a current token, that the pod's service account still exists, and that the nodes' clocks are right";

    private string Rights => $"give the pod's service account the rights get and patch on the ConfigMap {options.ConfigMap}";

    private string Admission => $"exempt the ConfigMap {options.ConfigMap} from any admission webhook or policy that blocks it";

    private string Address => $"check that {options.Server.Authority} is the API server, and set checkpoint.journal.kubernetes.server if it is not";

    public string ForAnswer(HttpStatusCode status, bool isPatch) => status switch
    {
        HttpStatusCode.Unauthorized => Token,
        HttpStatusCode.Forbidden => isPatch ? $"{Rights}; if it has them, {Admission}" : Rights,
        HttpStatusCode.NotFound => $"create the ConfigMap {options.ConfigMap} again before any pod stops: run helm upgrade, or apply kubernetes-journal.yaml",
        HttpStatusCode.TooManyRequests => Throttled,
        >= HttpStatusCode.InternalServerError => isPatch ? $"{Admission}, and {ServerHealth}" : ServerHealth,
        >= HttpStatusCode.BadRequest when isPatch => $"{Admission}, and check that it is not immutable",
        _ => Address,
    };

    public string ForFailure(Exception failure, bool isPatch) => failure switch
    {
        { InnerException: AuthenticationException or TlsException } =>
            $"check that the API server's certificate is valid for {options.Server.Host}, and that {options.AuthorityFile} has its authority",
        JsonException => Address,
        OperationCanceledException when isPatch => $"{Admission}, and {ServerHealth}",
        _ => $"check that the API server runs, and that the network and any NetworkPolicy let this pod reach {options.Server.Authority}",
    };
}
