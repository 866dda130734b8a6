using Checkpoint.Client;
using Checkpoint.Protocol;
using Xunit;

namespace Checkpoint.Tests.Client;

public sealed class CheckpointExceptionTests
{
    [Theory(DisplayName = "The message says what was refused, what came of it and what to do next")]
    [InlineData(AisStatus.TryAgain, "node1 is busy", "TryAgain: node1 is busy. Nothing was done: try again")]
    [InlineData(AisStatus.Timeout, "no answer in 10 s.", "Timeout: no answer in 10 s. It was applied at most once: read before you retry")]
    [InlineData(AisStatus.BadHandle, null, "BadHandle. The client, the handle or the checkpoint is gone: open it again")]
    [InlineData(AisStatus.NotExist, "section s does not exist", "NotExist: section s does not exist")]
    public void Message(AisStatus status, string? reason, string message) => Assert.Equal(message, new CheckpointException(status, reason).Message);
}
