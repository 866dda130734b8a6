using Checkpoint.Host.Journal;
using Checkpoint.Protocol;
using Checkpoint.Tests.Host.Configuration;

namespace Checkpoint.Tests.Journal;

public sealed class RegisterOptionsTests
{
    [Theory(DisplayName = "A journal that can never work is refused, with its key")]
    [InlineData("kind = etcd", "etcd.endpoints must be set")]
    [InlineData("kind = etcd, etcd.endpoints = [\"a:2379\"]", "etcd.endpoints has a:2379, which is not a URL")]
    [InlineData("kind = etcd, etcd.endpoints = [\"http://a.example:2379\"]", "etcd.endpoints has http://a.example:2379, where anybody")]
    [InlineData("kind = etcd, etcd.endpoints = [\"https://me:secret@a:2379\"]", "etcd.endpoints must not name a user")]
    [InlineData("kind = etcd, etcd.endpoints = [\"https://a:2379\"]", "etcd.certificate or checkpoint.tls.certificate must be set")]
    [InlineData("kind = etcd, etcd { endpoints = [\"https://a:2379\"], certificate = \"/no/file\" }", "etcd.certificate = /no/file, cannot be used")]
    [InlineData("etcd.endpoints = [\"http://localhost:2379\"]", "etcd.endpoints is for journal.kind = etcd")]
    [InlineData("kind = kubernetes, kubernetes.server = \"http://a\"", "kubernetes.server must be a URL")]
    [InlineData("kind = kubernetes, kubernetes.config-map = \"../secrets\"", "kubernetes.config-map = ../secrets, must have")]
    [InlineData("kind = kubernetes, kubernetes.account-directory = \"/no/where\"", "kubernetes.account-directory = /no/where, needs the files")]
    public void Refused(string journal, string fault) =>
        Assert.Contains(NodeText.FaultsWith($"checkpoint.journal {{ {journal} }}"), actual => actual.StartsWith($"checkpoint.journal.{fault}", StringComparison.Ordinal));

    [Fact(DisplayName = "The bytes of a register are pinned, and those of a later version are refused")]
    public void Format()
    {
        const string Golden = "01" + "0700000000000000" + "01000000" + "0700000000000000" + "05000000" + "0100000054" + "02000000AABB";

        Assert.Equal(Golden, Convert.ToHexString(new RegisterRows(7, [new(7, 5, "T", new byte[] { 0xAA, 0xBB })]).Encode()));
        Assert.Equal(Golden, Convert.ToHexString(RegisterRows.Decode("key", Convert.FromHexString(Golden)).Encode()));
        Assert.Contains("version 2", Assert.Throws<RegisterException>(() => RegisterRows.Decode("key", new byte[] { 2 })).Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Endpoints of two etcd clusters, and an etcd that is out of space, raise an alarm that does not stop the service")]
    public void Health()
    {
        EtcdHealth.Member[] healthy = [new("a", null, 1, []), new("b", null, 1, [])];

        Assert.Null(EtcdHealth.Evaluate(healthy));
        Assert.Contains("different etcd clusters", EtcdHealth.Evaluate([healthy[0], new("c", null, 2, [])])!.What, StringComparison.Ordinal);
        Assert.StartsWith("c is not in the etcd cluster", EtcdHealth.Evaluate([.. healthy, new("c", null, 2, [])])!.What, StringComparison.Ordinal);
        Assert.True(EtcdHealth.Evaluate([.. healthy, new("c", null, 1, ["alarm:NOSPACE "])]) is { Kind: Alarm.JournalDegraded, What: "etcd reports alarm:NOSPACE", StopsService: false });
    }

    [Fact(DisplayName = "No alarm advises starting a member of etcd that a repair has left out")]
    public void Lost_members()
    {
        EtcdHealth.Member[] lost = [new("b", "no answer", 0, []), new("c", "no answer", 0, [])];

        Assert.StartsWith("if 'etcdctl member list' still shows it,", EtcdHealth.Evaluate([new("a", null, 1, []), .. lost])!.Advice);
        Assert.Contains("but none that you have given up", EtcdHealth.Evaluate([new("a", "no answer", 0, []), .. lost])!.Advice);
    }
}
