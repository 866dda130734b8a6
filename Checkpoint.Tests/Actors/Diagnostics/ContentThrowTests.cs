using Checkpoint.Actors.Diagnostics;

namespace Checkpoint.Tests.Actors.Diagnostics;

public sealed class ContentThrowTests
{
    [Theory(DisplayName = "Every step that a release has documented for 'fault throw' is accepted")]
    [InlineData("check", ContentStep.Check)]
    [InlineData("take-in", ContentStep.TakeIn)]
    [InlineData("apply", ContentStep.Apply)]
    [InlineData("in-place", ContentStep.Apply)]
    [InlineData("read", ContentStep.Read)]
    [InlineData("expire", ContentStep.Expire)]
    [InlineData("snapshot", ContentStep.Snapshot)]
    [InlineData("fill", ContentStep.Fill)]
    public void Steps(string word, ContentStep step) =>
        Assert.Equal(new ContentThrow(step, "safCkpt=a b"), ContentThrow.Parse($"{word} safCkpt=a b"));
}
