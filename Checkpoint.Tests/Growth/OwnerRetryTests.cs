using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Microsoft.Extensions.Time.Testing;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Growth;

/// <summary>An owner at a scripted host whose cluster cannot raise limits at first.</summary>
public sealed class OwnerRetryTests
{
    private static readonly CreationAttributes Existing =
        new CheckpointAttributes { MaxSections = 2, Retention = TimeSpan.FromHours(1) }.ToCreationAttributes();
    private static readonly CheckpointAttributes Wanted = new() { MaxSections = 9, Retention = Timeout.InfiniteTimeSpan };

    private readonly FakeTimeProvider _clock = new();
    private readonly List<string> _warnings = [];
    private readonly TaskCompletionSource<uint> _raised = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasRecovered;

    [Fact(DisplayName = "The owner raises the retention, warns with the host's refusal of the limits, and gets its handle")]
    public async Task Refused()
    {
        await using var host = StartHost();
        await using var client = await ConnectAsync(host);

        var opened = await client.OpenAsOwnerAsync("x", Wanted, _warnings.Add);

        Assert.Equal(2, opened.Attributes.MaxSections);
        Assert.Matches("^Could not raise MaxSections from 2 to 9 for checkpoint 'x': the journal is away", Assert.Single(_warnings));
        Assert.Equal(AisTime.End, Assert.Single(host.Received.OfType<SetRetention>()).Duration);
    }

    [Fact(DisplayName = "After the outage the owner raises the limits without a restart")]
    public async Task Retry()
    {
        await using var host = StartHost();
        await using var client = await ConnectAsync(host);
        await client.OpenAsOwnerAsync("x", Wanted, _warnings.Add);
        Assert.Single(_warnings);

        _hasRecovered = true;
        _clock.Advance(OwnerRaise.RetryInterval);

        Assert.Equal(9u, await _raised.Task.WaitAsync(HostUnderTest.Patience));
    }

    private FakeGateway StartHost() => new(request => [AnswerTo(request.Command) with { Id = request.Id }]);

    private async Task<CheckpointClient> ConnectAsync(FakeGateway host)
    {
        var hello = new Hello(SessionProtocol.Version, "owner", AisVersion.B22, Profile.Strict);
        return CheckpointClient.Of(await GatewayGreeting.ConnectAsync(host.Path, hello, 1 << 20, CancellationToken.None), _clock);
    }

    private Answer AnswerTo(Command command)
    {
        if (command is RaiseLimits raise && _hasRecovered)
            _raised.SetResult(raise.Limits.MaxSections);
        return command switch
        {
            Open { Attributes: not null } => new(0, AisStatus.Exist, "it has other attributes"),
            Open => new(0, AisStatus.Ok, Body: new Opened(1, Cli.Samples.Incarnation, Existing)),
            GetStatus => new(0, AisStatus.Ok, Body: new Status(new(Existing, 0, 0))),
            RaiseLimits when !_hasRecovered => new(0, AisStatus.TryAgain, "the journal is away"),
            _ => new(0, AisStatus.Ok),
        };
    }
}
