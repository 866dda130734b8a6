using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Cli.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cli;

public sealed class StatusListShowTests
{
    [Fact(DisplayName = "status prints a lowered number of connections as a number")]
    public async Task Lowered_connections()
    {
        await using var host = FakeGateway.Answering(command => command is SessionProtocol.GetNodeLimits
            ? new SessionProtocol.NodeLimits([new("checkpoint.redis.connections-max", 10_000, 1024, "memory")])
            : Samples.Answer(command));

        Assert.Contains("connections-max from 10000 to 1024:", (await CliRun.OfAsync("status", "--socket", host.Path)).Out);
    }

    [Fact(DisplayName = "status shows view, journal, nodes, who orders what, and clients")]
    public async Task Status_text()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);

        var run = await CliRun.OfAsync("status", "--socket", host.Path);

        Assert.Equal(
            """
            view 3, serving, 1 of 3 hosts; answered by node1
            journal ok
            protocol 4; it can rise to 5 after the upgrade of node2
            checkpoints 1, memory 2 KiB of 1 GiB
            clocks 1.5 s apart: sections expire by the primary's clock
            missing node3 at 127.0.0.1:4713 since 2023-11-14T22:13:20.000Z: it has left
            missing node2 at 127.0.0.1:4712 since 2023-11-14T22:13:21.500Z: it does not answer
            lowered checkpoint.gateway.clients-max from 512 to 64: RLIMIT_NOFILE = 512

            NODE   ADDRESS         MEMBER  REACHABILITY  IN VIEW  RELEASE     CLOCK  PRIMARIES  PRIMARY FOR
            node1  127.0.0.1:4711  Up      reachable     yes      0.4.0           0          1  words
            node2  127.0.0.1:4712  Up      unreachable   yes      0.3      -1.500 s          0

            LINK TO  CONTROL  BULK    SENT  RECEIVED  ROUND TRIP  HEARTBEAT GAPS       P50       P99     P99.9       MAX  DELAY
            node2    both     out   64 MiB     4 KiB      0.4 ms            1200  100.0 ms  120.0 ms  180.0 ms  250.0 ms      ?

            CLIENT     HANDLES  SESSION
            worker 12        2  00000001000000000000000000000000

            """,
            run.Out);
        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
    }

    [Theory(DisplayName = "A clock is shown to the millisecond, with its sign")]
    [InlineData(-300_000, "+0.000 s")]
    [InlineData(-1_500_000, "-0.001 s")]
    [InlineData(2_000_000_000, "+2.000 s")]
    public void Clocks(long offset, string text) => Assert.Equal(text, new ClocksView(FakeGateway.Host, [new(Samples.Other, offset, 1)]).TextOf(Samples.Other));

    [Theory(DisplayName = "status shows limits of clients as numbers, limits of bytes as sizes")]
    [InlineData("checkpoint.sessions.sessions-max", 4096, "lowered checkpoint.sessions.sessions-max from 4096 to 2048: RLIMIT_NOFILE = 4480")]
    [InlineData("checkpoint.gateway.clients-max", 4096, "lowered checkpoint.gateway.clients-max from 4096 to 2048: RLIMIT_NOFILE = 4480")]
    [InlineData("checkpoint.sessions.in-flight-node-max", 4096, "lowered checkpoint.sessions.in-flight-node-max from 4 KiB to 2 KiB: RLIMIT_NOFILE = 4480")]
    public async Task Limits(string key, long configured, string line)
    {
        await using var host = FakeGateway.Answering(command => command is SessionProtocol.GetNodeLimits
            ? new SessionProtocol.NodeLimits([new(key, configured, configured / 2, "RLIMIT_NOFILE = 4480")])
            : Samples.Answer(command));

        var run = await CliRun.OfAsync("status", "--socket", host.Path);

        Assert.Contains(line, run.Out.Split('\n'));
    }

    [Theory(DisplayName = "status --expect ends with 7 unless so many hosts serve and none is missing, and says who is")]
    [InlineData(2, 0, ExitCode.Ok, "")]
    [InlineData(1, 0, ExitCode.Ok, "")]
    [InlineData(
        3,
        0,
        ExitCode.HostsMissing,
        "2 of 2 hosts are there, 3 were expected\n"
        + "  next: start the others, but no machine that you have given up. If they run, see their logs")]
    [InlineData(
        1,
        1,
        ExitCode.HostsMissing,
        "2 of 3 hosts are there, 1 were expected; missing: node3\n  next: start node3 again, but no machine that you have given up. "
        + "Leave such a machine off, and use 'checkpoint cluster replace' or 'checkpoint drain node3'")]
    [InlineData(
        1,
        2,
        ExitCode.HostsMissing,
        "2 of 4 hosts are there, 1 were expected; missing: node3, node4\n"
        + "  next: start node3 and node4 again, but no machine that you have given up. "
        + "Leave such a machine off, and use 'checkpoint cluster replace' or 'checkpoint drain' with the name of its host")]
    public async Task Expected(int expected, int missing, int exitCode, string error)
    {
        var rows = Enumerable.Range(3, missing)
            .Select(number => new SessionProtocol.MissingRow($"node{number}", new HostId($"127.0.0.1:471{number}", 9), 1, HasLeft: false))
            .ToArray();
        await using var host = FakeGateway.Answering(command => command is SessionProtocol.GetNodeMissing ? new SessionProtocol.NodeMissing(rows) : Samples.Answer(command));

        var run = await CliRun.OfAsync("status", "--expect", $"{expected}", "--socket", host.Path);

        Assert.Equal((exitCode, error.Length > 0 ? $"checkpoint: {error}\n" : ""), (run.ExitCode, run.Error));
        Assert.Equal(ExitCode.Ok, (await CliRun.OfAsync("status", "--socket", host.Path)).ExitCode);
    }

    [Fact(DisplayName = "status fails while commits are stuck, also without --expect, and shows the delay of the link")]
    public async Task Stuck_commits()
    {
        await using var host = FakeGateway.Answering(command => command switch
        {
            SessionProtocol.GetNodeAlarms => new SessionProtocol.NodeAlarms([new(Alarm.CommitsStuck, "they wait for b", "check b", [])]),
            SessionProtocol.GetNodeHosts => new SessionProtocol.NodeHosts(8, [new(FakeGateway.Host, new("0.7.0", 4, 8), HostReadiness.Ready)]),
            SessionProtocol.GetNodeDelays => new SessionProtocol.NodeDelays([new(FakeGateway.Host, Samples.Other, 5_000_000_000)]),
            SessionProtocol.GetNodeRedis => new SessionProtocol.NodeRedis([], []),
            _ => Samples.Answer(command),
        });

        var run = await CliRun.OfAsync("status", "--socket", host.Path);

        Assert.Equal((ExitCode.HostsMissing, "checkpoint: they wait for b\n  next: check b\n"), (run.ExitCode, run.Error));
        Assert.StartsWith("view 3, commits are stuck,", run.Out, StringComparison.Ordinal);
        Assert.Contains(" 5000.0 ms\n", run.Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "status says in one line that all limits are as configured")]
    public async Task Limits_fit()
    {
        await using var host = FakeGateway.Answering(command => command is SessionProtocol.GetNodeLimits
            ? new SessionProtocol.NodeLimits([new("checkpoint.gateway.clients-max", 512, 512, "RLIMIT_NOFILE = 20000")])
            : Samples.Answer(command));

        var run = await CliRun.OfAsync("status", "--socket", host.Path);

        Assert.Contains("\nlimits ok: the host's process may have what its settings ask for\n", run.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("RLIMIT_NOFILE", run.Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "status --takeovers shows how long each step took after a host had gone, as text and as JSON")]
    public async Task Takeovers()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);

        var text = await CliRun.OfAsync("status", "--takeovers", "--socket", host.Path);
        var json = await CliRun.OfAsync("status", "--takeovers", "--json", "--socket", host.Path);

        Assert.Equal(
            """
            VIEW  WITHOUT         LAST SEEN                   FOUND  DECIDED   LEASED   SERVED  FIRST WRITE  FIRST OPEN
               2  127.0.0.1:4713  2023-11-14T22:13:20.000Z    12 ms    33 ms        -    48 ms        52 ms       71 ms
               3  127.0.0.1:4712  2023-11-14T22:13:21.500Z  1500 ms  1520 ms  2070 ms  2080 ms            -           -

            """,
            text.Out);
        using var rows = JsonDocument.Parse(json.Out);
        Assert.Equal(
            """{"view":2,"without":"127.0.0.1:4713#9","lastWord":1700000000000000000,"found":12000000,"decided":33400000,"leased":null,"served":48000000,"firstWrite":52000000,"firstOpen":71000000}""",
            JsonSerializer.Serialize(rows.RootElement[0]));
    }

    [Fact(DisplayName = "status --json has the documented members")]
    public async Task Status_json()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);

        var run = await CliRun.OfAsync("status", "--json", "--socket", host.Path);

        Assert.Equal(
            """
            {
              "node": "node1",
              "host": "127.0.0.1:4711#77",
              "view": 3,
              "serving": true,
              "journal": "ok",
              "journalAway": false,
              "protocol": 4,
              "possibleProtocol": 4,
              "alarms": [],
              "checkpoints": 1,
              "bytesUsed": 2048,
              "bytesMax": 1073741824,
              "setAside": [],
              "limits": [
                {
                  "key": "checkpoint.gateway.clients-max",
                  "configured": 512,
                  "effective": 64,
                  "bound": "RLIMIT_NOFILE = 512"
                },
                {
                  "key": "checkpoint.replication.memory-max",
                  "configured": 2147483648,
                  "effective": 2147483648,
                  "bound": "no limit"
                }
              ],
              "nodes": [
                {
                  "node": "node1",
                  "host": "127.0.0.1:4711#77",
                  "address": "127.0.0.1:4711",
                  "memberStatus": "Up",
                  "reachability": "reachable",
                  "inView": true,
                  "release": "0.4.0",
                  "readiness": "ready",
                  "clockOffset": 0,
                  "orders": 1,
                  "orderedCheckpoints": [
                    "words"
                  ]
                },
                {
                  "node": "node2",
                  "host": "127.0.0.1:4712#5",
                  "address": "127.0.0.1:4712",
                  "memberStatus": "Up",
                  "reachability": "unreachable",
                  "inView": true,
                  "release": "0.3",
                  "readiness": "ready",
                  "clockOffset": -1500000000,
                  "orders": 0,
                  "orderedCheckpoints": []
                }
              ],
              "missing": [
                {
                  "node": "node3",
                  "host": "127.0.0.1:4713#9",
                  "since": 1700000000000000000,
                  "hasLeft": true
                },
                {
                  "node": "node2",
                  "host": "127.0.0.1:4712#5",
                  "since": 1700000001500000000,
                  "hasLeft": false
                }
              ],
              "lastLoss": null,
              "links": [
                {
                  "node": "node2",
                  "host": "127.0.0.1:4712#5",
                  "control": "both",
                  "bulk": "out",
                  "bytesSent": 67108864,
                  "bytesReceived": 4096,
                  "roundTrip": 420000,
                  "delay": null,
                  "heartbeatGaps": {
                    "count": 1200,
                    "p50": 100000000,
                    "p99": 120000000,
                    "p999": 180000000,
                    "max": 250000000
                  }
                }
              ],
              "relay": null,
              "relays": [],
              "notMirrored": 0,
              "mirrors": [],
              "redisUsers": [],
              "sessions": [
                {
                  "session": "00000001000000000000000000000000",
                  "client": "worker 12",
                  "handles": 2
                }
              ]
            }

            """,
            run.Out);
    }

    [Fact(DisplayName = "status says that the journal is away, and what waits for it")]
    public async Task Status_without_journal()
    {
        await using var host = FakeGateway.Answering(command =>
            command is SessionProtocol.GetNodeStatus ? Samples.Status with { Journal = "sqlite", JournalAway = true } : Samples.Answer(command));

        var text = await CliRun.OfAsync("status", "--socket", host.Path);
        var json = await CliRun.OfAsync("status", "--json", "--socket", host.Path);

        Assert.Contains(
            "\njournal sqlite, unavailable: create, unlink, first open, last close and view changes wait; reads and updates continue\n", text.Out, StringComparison.Ordinal);
        Assert.Contains("\"journal\": \"sqlite\",\n  \"journalAway\": true,\n", json.Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "status, list and show say that a checkpoint is set aside")]
    public async Task Set_aside()
    {
        await using var host = FakeGateway.Answering(command => command switch
        {
            SessionProtocol.ListCheckpoints => new SessionProtocol.CheckpointList([Samples.Row with { SetAside = true }]),
            SessionProtocol.ShowCheckpoint => Samples.Detail with { SetAside = true },
            _ => Samples.Answer(command),
        });

        Assert.Contains("\nquarantined 1: words\n", (await CliRun.OfAsync("status", "--socket", host.Path)).Out, StringComparison.Ordinal);
        Assert.Contains("linked, quarantined\n", (await CliRun.OfAsync("list", "--socket", host.Path)).Out, StringComparison.Ordinal);
        Assert.Contains("quarantined: an update could not be applied", (await CliRun.OfAsync("show", "words", "--socket", host.Path)).Out, StringComparison.Ordinal);
        Assert.Contains("\"setAside\": [\n    \"words\"\n  ]", (await CliRun.OfAsync("status", "--json", "--socket", host.Path)).Out, StringComparison.Ordinal);
        Assert.Contains("\"setAside\": true", (await CliRun.OfAsync("list", "--json", "--socket", host.Path)).Out, StringComparison.Ordinal);
        Assert.Contains("\"setAside\": true", (await CliRun.OfAsync("show", "words", "--json", "--socket", host.Path)).Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "status still shows the view of a host that does not serve and refuses the list")]
    public async Task Status_without_list()
    {
        await using var host = new FakeGateway(request => request.Command switch
        {
            SessionProtocol.GetNodeStatus =>
                [new SessionProtocol.Answer(request.Id, AisStatus.Ok, Body: Samples.Status with { Serving = false })],
            SessionProtocol.ListCheckpoints => [new SessionProtocol.Answer(request.Id, AisStatus.Unavailable, "no lease")],
            var other => [new SessionProtocol.Answer(request.Id, AisStatus.Ok, Body: Samples.Answer(other))],
        });

        var run = await CliRun.OfAsync("status", "--socket", host.Path);

        Assert.Equal(ExitCode.NotServing, run.ExitCode);
        Assert.StartsWith("view 3, not serving, 1 of 3 hosts;", run.Out);
    }

    [Fact(DisplayName = "status of the last of three hosts says whom to start again")]
    public async Task The_last_of_three()
    {
        SessionProtocol.NodeRow Silent(string name, int port) => new(name, new HostId($"127.0.0.1:{port}", 5), "Up", "unreachable", true, 0);
        var status = Samples.Status with { Serving = false, Nodes = [Samples.Status.Nodes[0], Silent("node2", 4712), Silent("node3", 4713)] };
        await using var host = FakeGateway.Answering(command => command is SessionProtocol.GetNodeStatus ? status : Samples.Answer(command));

        var run = await CliRun.OfAsync("status", "--socket", host.Path);

        Assert.Equal(
            "checkpoint: node1 does not serve: of the 3 hosts of its view node2 and node3 do not answer\n"
            + "  next: start 1 of them again, but no machine that you have given up. "
            + "Do not stop node1: it may be the last that has the content. If they run, repair the network. "
            + "Only if they are switched off for good: checkpoint force node2 node3\n",
            run.Error);
        Assert.Equal(ExitCode.NotServing, run.ExitCode);
    }

    [Fact(DisplayName = "list prints a line for each checkpoint, with --json an array")]
    public async Task List()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);

        var text = await CliRun.OfAsync("list", "--socket", host.Path);
        var json = await CliRun.OfAsync("list", "--socket", host.Path, "--json");

        Assert.Equal(
            """
            NAME   KIND                       SECTIONS   SIZE  PRIMARY  STATE
            words  active-replica+collocated         2  2 KiB  node1    linked

            """,
            text.Out);
        Assert.Equal(
            """
            [
              {
                "name": "words",
                "incarnation": "00112233445566778899aabbccddeeff",
                "unlinked": false,
                "kind": "active-replica+collocated",
                "CreationFlags": 10,
                "NumSections": 2,
                "UsedSize": 2048,
                "orderer": "node1",
                "setAside": false
              }
            ]

            """,
            json.Out);
    }

    [Fact(DisplayName = "show --json uses the attribute names of the AIS information model")]
    public async Task Show_json()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);

        var run = await CliRun.OfAsync("show", "words", "--json", "--socket", host.Path);

        Assert.Equal(
            """
            {
              "safCkpt": "words",
              "incarnation": "00112233445566778899aabbccddeeff",
              "kind": "active-replica+collocated",
              "CreationTimestamp": 1700000000000000000,
              "CreationFlags": 10,
              "Size": 4096,
              "UsedSize": 2048,
              "RetDuration": 9223372036854775807,
              "MaxSections": 16,
              "MaxSectionSize": 1024,
              "MaxSectionIdSize": 32,
              "NumOpeners": 3,
              "NumReaders": 2,
              "NumWriters": 1,
              "NumReplicas": 2,
              "NumSections": 2,
              "NumCorruptSections": 0,
              "position": 41,
              "orderer": "node1",
              "setAside": false,
              "replicas": [
                {
                  "safReplica": "node1",
                  "IsActive": true,
                  "isFull": true
                },
                {
                  "safReplica": "node2",
                  "IsActive": false,
                  "isFull": false
                }
              ]
            }

            """,
            run.Out);
        Assert.Equal([new SessionProtocol.ShowCheckpoint(Samples.Words), new SessionProtocol.GetNodeStore(Samples.Words)], host.Received);
    }

    [Fact(DisplayName = "show is readable: durations and times in words")]
    public async Task Show_text()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);

        var run = await CliRun.OfAsync("show", "words", "--socket", host.Path);

        Assert.StartsWith("words\n  CreationTimestamp    2023-11-14T22:13:20.000Z\n  CreationFlags        10 (active-replica+collocated)\n", run.Out);
        Assert.Contains("  RetDuration          forever\n", run.Out);
        Assert.EndsWith("safReplica  IsActive  full\nnode1       yes       yes\nnode2       no        catching up\n", run.Out);
    }
}
