using Checkpoint.Cli;
using Checkpoint.Protocol;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Packaging;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Cli;

[Trait("Category", "Long")]
public sealed class CliProcessTests
{
    /// <summary>The first call may have to build.</summary>
    private static readonly TimeSpan BuildPatience = TimeSpan.FromMinutes(10);

    [Fact(DisplayName = "A signal ends a watch with exit code 0, and what was printed has arrived")]
    public async Task Watch_signalled()
    {
        await using var host = new FakeGateway(request =>
        {
            var answer = new SessionProtocol.Answer(request.Id, AisStatus.Ok, Body: Samples.Answer(request.Command));
            return request.Command is SessionProtocol.Track
                ? [answer, new SessionProtocol.Changed(7, 1, [new SectionChange(SectionChangeKind.Deleted, new SectionId("a"), 0, 0)])]
                : [answer];
        });
        await using var watch = CliProcess.StartBuilt("watch", "words", "--socket", host.Path);

        Assert.Equal("       1  deleted      a", await watch.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience));
        Signals.Send(watch.Pid, Signal.Term);

        var (exitCode, _, error) = await watch.EndAsync();
        Assert.Equal((ExitCode.Ok, "watching words; Ctrl-C ends it\n"), (exitCode, error));
    }

    [Fact(DisplayName = "The hosts of the mirror's demonstration end when it is killed")]
    public async Task Demonstration_killed()
    {
        using var folder = new ScriptFolder();
        folder.AddProgram("host", "#!/bin/sh\necho started >&3\nexec sleep 120");
        await using var demo = CliProcess.StartIn(
            $"TMPDIR='{folder.PathOf("")}' exec \"$@\" 3>&1 >/dev/null", "demo", "--mirror", "--host-program", folder.PathOf("host"));
        Assert.Equal("started", await demo.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience));

        Signals.Send(demo.Pid, Signal.Kill);

        // Each host has the output open, so it ends only when they all have.
        Assert.Equal(128 + (int)Signal.Kill, (await demo.EndAsync()).ExitCode);
    }

    [Fact(DisplayName = "Output that is no terminal has no colours, and a user's mistake no stack trace")]
    public async Task Plain()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);

        await using var status = CliProcess.StartBuilt("status", "--socket", host.Path);
        await using var mistake = CliProcess.StartBuilt("status", "--socket", "/nowhere");
        var good = await status.EndAsync();
        var bad = await mistake.EndAsync();

        Assert.Equal(ExitCode.Ok, good.ExitCode);
        Assert.DoesNotContain('\e', good.Out);
        Assert.Equal(ExitCode.Unreachable, bad.ExitCode);
        Assert.DoesNotContain("   at ", bad.Error);
    }

    [Fact(DisplayName = "A user without permission on the socket is told so, and that it is for the host's user and group: exit code 77")]
    public async Task Not_permitted()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);
        File.SetUnixFileMode(host.Path, OtherUser.IsRoot ? UnixFileMode.UserRead | UnixFileMode.UserWrite : UnixFileMode.None);
        const UnixFileMode ForAll = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;
        var directory = Directory.CreateTempSubdirectory("other-").FullName;
        File.SetUnixFileMode(directory, ForAll);
        try
        {
            await using var status = CliProcess.StartAsOther(directory, "status", "--socket", host.Path);

            var (exitCode, output, error) = await status.EndAsync();

            Assert.Equal((ExitCode.NotPermitted, ""), (exitCode, output));
            Assert.Matches($"^checkpoint: [^ ]+ may not use the host's socket: {host.Path} \\(--socket\\): permission denied.*\n  next: call it as root, .*\n$", error);
            Assert.DoesNotContain("run.sh", error);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Fact(DisplayName = "./checkpoint builds itself once, and a later call builds nothing, not even a host for the help of serve")]
    [Trait("Category", "Release")]
    public async Task Builds_once()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);
        await using (var first = CliProcess.StartWrapper("status", "--socket", host.Path))
            Assert.Equal(ExitCode.Ok, (await first.EndAsync(BuildPatience)).ExitCode);

        await using var second = CliProcess.StartWrapper("list", "--socket", host.Path);

        var (exitCode, _, error) = await second.EndAsync();
        Assert.Equal((ExitCode.Ok, ""), (exitCode, error));

        await using var help = CliProcess.StartWrapper("serve", "--help");
        (exitCode, _, error) = await help.EndAsync();
        Assert.Equal((ExitCode.Ok, ""), (exitCode, error));
    }

    [Fact(DisplayName = "./checkpoint serve does not build the host again for another HOME")]
    [Trait("Category", "Release")]
    public async Task Another_home()
    {
        using var home = new Scratch();
        string[] serve = ["serve", "--no-such-option"];
        await NativeRun.OfAsync(Repository.PathOf("checkpoint"), serve, socket: "", BuildPatience);

        var run = await NativeRun.OfAsync(Repository.PathOf("checkpoint"), serve, socket: "", BuildPatience, ("HOME", home.Folder));

        Assert.Contains("--no-such-option", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("building", run.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(home.Folder));
    }
}
