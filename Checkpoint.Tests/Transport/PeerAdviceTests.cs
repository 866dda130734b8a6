using Checkpoint.Host.Doctor;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Transport;

/// <summary>What doctor advises after a handshake with another host has failed.</summary>
public sealed class PeerAdviceTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-advice-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "A certificate for another name and an expired one each get their own advice")]
    [InlineData("127.0.0.2", 0, "give that host a certificate for 127.0.0.2")]
    [InlineData("127.0.0.1", 9, "renew that host's certificate, and compare the clocks of the two machines")]
    public async Task Certificate(string address, int ageDays, string advice)
    {
        using var authority = new TestAuthority(_directory, "authority", TimeSpan.FromDays(ageDays));
        var tls = RemoteSystem.Tls(authority.Issue("a"), authority.PemFile);
        await using var own = RemoteSystem.OfOwn(tls);
        await using var other = RemoteSystem.OfOwn($"{tls}\nhostname = \"{address}\"");

        var fault = Record.Exception(() => own.Transport.Connect(address, other.Address.Port!.Value, RemoteSystem.Patience));

        Assert.Equal(advice, PeerFindings.AdviceOn(fault, other.Address));
    }
}
