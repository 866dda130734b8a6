using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Checkpoint.Cli.Native;

namespace Checkpoint.Cli.Clusters;

/// <summary>This machine.</summary>
internal sealed class LocalSystem(TimeProvider clock, CancellationToken cancel) : ILocalSystem
{
    private const int AnswerMaxBytes = 1 << 20;

    private static readonly TimeSpan NetworkTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    public string Root => "";

    public TimeProvider Clock => clock;

    public async Task<(int ExitCode, string Output)> RunAsync(params string[] command)
    {
        List<string> lines = [];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        var exitCode = await NativePrograms.RunAsync(start, lines.Add, lines.Add, cancel);
        return (exitCode, string.Join('\n', lines));
    }

    public IReadOnlyList<IPAddress> AddressesOf(string name) => HostNames.AddressesOf(name);

    public bool HasAddress(IPAddress address) =>
        NetworkInterface.GetAllNetworkInterfaces().SelectMany(one => one.GetIPProperties().UnicastAddresses).Any(own => own.Address.Equals(address));

    public bool IsPortInUse(int port) => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port);

    public async Task<bool> CanConnectAsync(string name, int port)
    {
        using var client = new TcpClient();
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        late.CancelAfter(NetworkTimeout);
        try
        {
            await client.ConnectAsync(name, port, late.Token);
            return true;
        }
        catch (Exception fault) when (fault is SocketException || IsTimeout(fault))
        {
            return false;
        }
    }

    public async Task<EtcdAnswer> AskEtcdAsync(string url, JsonObject request, EtcdCredentials? credentials)
    {
        try
        {
            using var client = ClientOf(credentials);
            using var content = new StringContent(request.ToJsonString());
            using var response = await client.PostAsync(new Uri(url), content, cancel);
            var body = JsonNode.Parse(await response.Content.ReadAsStringAsync(cancel)) as JsonObject;
            return response.IsSuccessStatusCode ? new(body) : new(null, body?["message"]?.ToString() ?? $"{response.StatusCode}");
        }
        catch (Exception fault) when (IsTimeout(fault))
        {
            return new(null, $"no answer within {NetworkTimeout.TotalSeconds} s");
        }
        catch (Exception fault) when (fault is HttpRequestException or JsonException or CryptographicException or ArgumentException)
        {
            return new(null, fault.GetBaseException().Message);
        }
    }

    public async Task<string?> ReadEtcdMetricsAsync(string url, EtcdCredentials credentials)
    {
        try
        {
            using var client = ClientOf(credentials);
            return await client.GetStringAsync(new Uri(url), cancel);
        }
        catch (Exception fault) when (fault is HttpRequestException || IsTimeout(fault))
        {
            return null;
        }
    }

    public Task PauseAsync() => Task.Delay(Pause, clock, cancel);

    private static HttpClient ClientOf(EtcdCredentials? credentials) =>
        new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false, SslOptions = TlsOf(credentials) })
        {
            Timeout = NetworkTimeout,
            MaxResponseContentBufferSize = AnswerMaxBytes,
        };

    private static SslClientAuthenticationOptions TlsOf(EtcdCredentials? credentials)
    {
        if (credentials is null)
            return new();
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPem(credentials.Authority);
        var own = X509Certificate2.CreateFromPem(credentials.Certificate, credentials.Key);
        return new() { CertificateChainPolicy = trust, ClientCertificateContext = SslStreamCertificateContext.Create(own, null, offline: true) };
    }

    private bool IsTimeout(Exception fault) => fault is OperationCanceledException && !cancel.IsCancellationRequested;
}
