using Checkpoint.Client;
using Checkpoint.Protocol;
using Xunit;

namespace Checkpoint.Tests.Client;

public sealed class CheckpointAttributesTests
{
    [Fact(DisplayName = "The defaults lose nothing that was answered when a host dies, and are legal")]
    public void Defaults() =>
        Assert.Equal(
            new CreationAttributes(CreationFlags.WriteAllReplicas, 0, AisTime.End, 65_536, 1 << 20, 256),
            new CheckpointAttributes().ToCreationAttributes());

    [Fact(DisplayName = "Every wrong attribute is named with its value and its range, in one message")]
    public void All_faults_at_once()
    {
        var wrong = new CheckpointAttributes
        {
            Flags = CreationFlags.Collocated, Retention = TimeSpan.FromSeconds(-2), MaxSections = 0, MaxSectionSize = -1, MaxSectionIdSize = -3, CheckpointSize = -4,
        };

        var fault = Assert.Throws<CheckpointException>(wrong.ToCreationAttributes);

        Assert.Equal(AisStatus.InvalidParam, fault.Status);
        Assert.Equal(
            "Flags = Collocated, must be one of the three write kinds, with or without Collocated; Retention = -00:00:02, must be 0 or above; "
            + "MaxSections = 0, must be 1 to 4294967295; MaxSectionSize = -1 bytes, must be 0 or above; MaxSectionIdSize = -3 bytes, must be 0 or above; "
            + "CheckpointSize = -4 bytes, must be 0 or above",
            fault.Reason);
        Assert.Equal(
            "CheckpointSize = 11 bytes, must be at most MaxSections x MaxSectionSize",
            Assert.Throws<CheckpointException>((new CheckpointAttributes { MaxSections = 2, MaxSectionSize = 5, CheckpointSize = 11 }).ToCreationAttributes).Reason);
    }

    [Theory(DisplayName = "What a C program created is shown in full, and opens with the attributes shown")]
    [InlineData(ulong.MaxValue, AisTime.End)]
    [InlineData(0, 0)]
    [InlineData(4096, 1_500_000_000)]
    public void Both_ways(ulong bytes, long retention)
    {
        var created = new CreationAttributes(CreationFlags.WriteActiveReplica | CreationFlags.Collocated, 0, retention, uint.MaxValue, bytes, bytes);
        Assert.Equal(created, CheckpointAttributes.Of(created).ToCreationAttributes());
    }
}
