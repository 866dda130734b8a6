using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>The primary has no lease for a moment, as after a reset of its connections, and gets a forwarded change.</summary>
public sealed class LapsedLeaseTests
{
    private const long Millisecond = AisTime.NanosecondsPerMillisecond;

    private readonly MachinePump _pump = new(2, MachinePump.Options with { Detection = 5000 * Millisecond });
    private readonly IncarnationId _checkpoint;

    public LapsedLeaseTests() =>
        _checkpoint = _pump.Create(0, new CreationAttributes(CreationFlags.WriteAllReplicas, 1 << 20, 0, 64, 1 << 20, 64));

    [Fact(DisplayName = "The change waits for the lease, since a refusal would let later changes of its session overtake it")]
    public void Short_lapse() => Assert.Equal(AisStatus.Ok, CreateWithoutLease(milliseconds: 100));

    [Fact(DisplayName = "If the lease stays away, the change is refused early enough for its sender to know that it was not applied")]
    public void Long_lapse() => Assert.Equal(AisStatus.TryAgain, CreateWithoutLease(milliseconds: 2000));

    private AisStatus CreateWithoutLease(int milliseconds)
    {
        var end = _pump.Now + ((700 + milliseconds) * Millisecond);
        _pump.Loses = (_, message) => message is HostMessage.BeatAck && _pump.Now < end;
        _pump.Pass(TimeSpan.FromMilliseconds(700));
        return _pump.Change(1, _checkpoint, new ContentOp.CreateSection(new("s"), AisTime.End, new byte[] { 1 })).Status;
    }
}
