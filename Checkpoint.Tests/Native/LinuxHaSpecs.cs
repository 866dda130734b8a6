using Checkpoint.Client;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Native;

[Trait("Category", "Long")]
[Trait("Area", "Vendors")]
public sealed class LinuxHaSpecs
{
    /// <summary>Prints the default section and the number of sections, and overwrites the first.</summary>
    private const string Source = """
        #include <saf/ais.h>
        #include <stdio.h>
        #define DO(call) while ((error = (call)) != SA_OK) if (error != SA_ERR_TRY_AGAIN) return printf("%d of %s", error, #call)
        int main(int argc, char **argv) {
            char text[100] = "";
            SaErrorT error;
            SaCkptHandleT library;
            SaCkptCheckpointHandleT h;
            SaCkptCheckpointStatusT status;
            SaCkptIOVectorElementT element = {SA_CKPT_DEFAULT_SECTION_ID, text, 99};
            SaCkptCheckpointCreationAttributesT attributes = {SA_CKPT_WR_ALL_REPLICAS, argc > 1 ? 100 : 5000, SA_TIME_END, argc > 1 ? 1 : 10, 100, 10};
            DO(saCkptInitialize(&library, NULL, &(SaVersionT){'A', 1, 1}));
            DO(saCkptCheckpointOpen(&library, &(SaNameT){10, "safCkpt=ha"}, &attributes, 7, SA_TIME_END, &h));
            DO(saCkptCheckpointStatusGet(&h, &status));
            if (status.memoryUsed > 0)
                DO(saCkptCheckpointRead(&h, &element, 1, NULL));
            DO(saCkptSectionOverwrite(&h, &element.sectionId, "from C", 6));
            printf("%lu %s", status.numberOfSections, text);
            DO(saCkptFinalize(&library));
        }
        """;

    [Fact(DisplayName = "A checkpoint of A.01.01 is shared with .NET, and keeps its default section through the store, export and import")]
    public async Task Shared()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Settings.Add("checkpoint.store.level=fsync");
        var host = (await cluster.StartAllAsync())[0];
        var (program, socket) = (Path.Combine(cluster.Directory, "program"), cluster.SocketPath(0));
        await File.WriteAllTextAsync($"{program}.c", Source);
        await NativeBuild.CompileAsync(program, $"{program}.c", "-lckpt");

        Assert.Equal("1 ", await RunAsync());
        await using (var client = await CheckpointClient.ConnectAsync(new CheckpointClientOptions { SocketPath = socket }))
        {
            await using var checkpoint = await client.OpenAsync("safCkpt=ha");
            Assert.Equal("from C", (await CliRun.OfAsync("get", "safCkpt=ha", "", "--socket", socket)).Out);
            await checkpoint.SetAsync("named", "x"u8.ToArray());
            await checkpoint.SetAsync(default, "from .NET"u8.ToArray());
        }

        host.Kill();
        await host.ExitCodeAsync();
        await cluster.Start(0).ReadyAsync();
        Assert.Equal("2 from .NET", await RunAsync());

        foreach (var (command, argument) in new[] { ("export", $"{program}.export"), ("unlink", "safCkpt=ha"), ("import", $"{program}.export") })
        {
            var run = await CliRun.OfAsync(command, argument, "--socket", socket);
            Assert.True(run.ExitCode == 0, run.Error);
        }

        Assert.Equal("2 from C", await RunAsync());

        // A.01.01 has no creation flag for a collocated checkpoint, and opens one all the same.
        await using var creator = await CheckpointClient.ConnectAsync(new CheckpointClientOptions { SocketPath = socket });
        await creator.UnlinkAsync("safCkpt=ha");
        await using var collocated = await creator.OpenExactlyAsync(
            "safCkpt=ha", new(new CheckpointAttributes().Flags | CreationFlags.Collocated, 100, long.MaxValue, 1, 100, 10), OpenFlags.Read, CancellationToken.None);
        Assert.Equal("1 ", await RunAsync("with one section"));

        async Task<string> RunAsync(params string[] arguments) => (await NativeRun.OfAsync(program, arguments, socket, HostUnderTest.Patience)).Out;
    }
}
