using System.Globalization;
using Checkpoint.Client;
using Checkpoint.Tests.Processes;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Tests.Inputs;

[Trait("Category", "Release")]
public sealed class RenewalSpecs : IDisposable
{
    private const int Hosts = 3;

    /// <summary>How long a certificate lasts. CHECKPOINT_TEST_CERTIFICATE_SECONDS sets another time.</summary>
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(
        int.Parse(Environment.GetEnvironmentVariable("CHECKPOINT_TEST_CERTIFICATE_SECONDS") ?? "20", CultureInfo.InvariantCulture));

    private readonly Scratch _files = new();
    private readonly Issued _root = Issued.Root();

    public void Dispose() => _files.Dispose();

    [Fact(DisplayName = "Short-lived certificates are renewed three times under load and across kills, with no signal and no restart of the client")]
    public async Task Three_renewals()
    {
        await using var cluster = HostCluster.Of(Hosts);
        var (authority, ports) = (_files.Write("authority.pem", _root.Pem), HostCluster.FreePorts(Hosts));
        cluster.UseTls(authority);
        using var end = new CancellationTokenSource();
        var renewing = RenewAsync(end.Token);
        var hosts = Enumerable.Range(0, Hosts).Select(Start).ToArray();
        await Task.WhenAll(hosts.Select(host => host.ReadyAsync()));
        await using var client = await CheckpointClient.ConnectAsync(new()
        {
            Transport = ClientTransport.Tcp,
            ContactPoints = [.. hosts.Select(host => host.Address)],
            Tls = new TlsOptions { Certificate = _files.PathOf("current/own.pem"), Key = _files.PathOf("current/own.key"), Authority = authority },
        });
        await using var checkpoint = await client.OpenOrCreateAsync("safCkpt=renewed");
        await checkpoint.SetAsync("n", BitConverter.GetBytes(0L));
        var writing = WriteAsync(checkpoint, end.Token);

        // Certificates expire by the real clock. By the first kill, all those that hosts and client started with have expired.
        foreach (var wait in new[] { Life + TimeSpan.FromSeconds(1), Life / 2 })
        {
            await Task.Delay(wait, TimeProvider.System);
            var serving = Array.FindIndex(hosts, host => host.Name == client.HostName);
            hosts[serving].Kill();
            await hosts[serving].ExitCodeAsync();
            await (hosts[serving] = Start(serving)).ReadyAsync();
        }

        await end.CancelAsync();
        var (written, renewals) = (await writing, await renewing);
        var expires = Renew(TimeSpan.FromDays(1));
        Assert.True(renewals >= 3, $"{renewals} renewals");
        Assert.True(written > 100, $"{written} writes");
        Assert.Equal(written, BitConverter.ToInt64((await checkpoint.ReadAsync("n")).Span));
        using var http = new HttpClient();
        foreach (var port in ports)
        {
            var metrics = await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"));
            Assert.Contains($"\ncheckpoint_certificate_expiry_timestamp_seconds {expires.ToUnixTimeSeconds()}\n", metrics, StringComparison.Ordinal);
        }

        HostUnderTest Start(int index) => cluster.Start(
            index,
            $"checkpoint.tls.certificate={_files.PathOf("current/own.pem")}",
            $"checkpoint.tls.key={_files.PathOf("current/own.key")}",
            "checkpoint.gateway.endpoint=0",
            $"checkpoint.http.endpoint={ports[index]}");
    }

    /// <returns>The last number that was acknowledged.</returns>
    private static async Task<long> WriteAsync(ICheckpoint checkpoint, CancellationToken end)
    {
        var number = 0L;
        while (!end.IsCancellationRequested)
        {
            try
            {
                await checkpoint.OverwriteAsync("n", BitConverter.GetBytes(number + 1), cancel: CancellationToken.None);
                number++;
            }
            catch (CheckpointException unsure) when (unsure.Status is AisStatus.Timeout or AisStatus.TryAgain)
            {
                var found = BitConverter.ToInt64((await checkpoint.ReadAsync("n", cancel: CancellationToken.None)).Span);
                Assert.InRange(found, number, number + 1);
                number = found;
            }
        }

        return number;
    }

    /// <returns>How many times it has replaced the first certificate.</returns>
    private async Task<int> RenewAsync(CancellationToken end)
    {
        var renewals = -1;
        for (; !end.IsCancellationRequested; renewals++)
        {
            Renew(Life);
            await Task.Delay(Life / 2, TimeProvider.System, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        return renewals;
    }

    /// <summary>As Kubernetes renews a secret: a new directory, and a link that is swapped.</summary>
    private DateTimeOffset Renew(TimeSpan life)
    {
        var issued = _root.For(life: life);
        var folder = Directory.CreateDirectory(_files.PathOf(issued.Certificate.Thumbprint)).Name;
        _files.Write($"{folder}/own.pem", issued.Pem);
        _files.Write($"{folder}/own.key", issued.KeyPem);
        System.Diagnostics.Process.Run("ln", ["-sfn", folder, _files.PathOf("current")]);
        return new DateTimeOffset(issued.Certificate.NotAfter);
    }
}
