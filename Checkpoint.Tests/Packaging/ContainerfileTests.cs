using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>Of its text alone: <c>tools/Checkpoint.Trials/kubernetes.sh</c> builds and runs the image.</summary>
public sealed class ContainerfileTests
{
    [Theory(DisplayName = "The image begins with nothing but a root of our own, and whoever builds it makes that root first")]
    [InlineData("docs/INSTALL.md")]
    [InlineData("tools/Checkpoint.Trials/kubernetes/images.sh")]
    public void From_scratch(string builder)
    {
        Assert.Equal(["FROM scratch", "ADD root.tar /"], File.ReadLines(Repository.PathOf("packaging/container/Containerfile")).Where(line => !line.StartsWith('#')).Take(2));
        Assert.Matches(@"(?s)packaging/container/root\.sh .*podman build", File.ReadAllText(Repository.PathOf(builder)));
    }

    [Fact(DisplayName = "The data directories are volumes, declared after the step that gives them to the host's user")]
    public void Volumes() => Assert.Matches(
        @"(?s)install -d -o checkpoint .*\nVOLUME /var/lib/checkpoint /var/lib/checkpoint-mirror\n",
        Repository.Read("packaging/container/Containerfile"));
}
