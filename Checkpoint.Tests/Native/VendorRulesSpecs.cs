using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Native;

/// <summary>Rules of one vendor's library that its programs rely on. Each program prints the calls whose result is wrong.</summary>
[Trait("Area", "Vendors")]
public sealed class VendorRulesSpecs
{
    private const string Prelude = """
        #include <stdio.h>
        #define IS(call, wanted) do { long got = (call); if (got != (wanted)) printf("%ld from %s; ", got, #call); } while (0)

        """;

    private const string OpenAis = """
        #include <openais/saAis.h>
        #include <openais/saCkpt.h>
        #include <stdlib.h>
        int main(void) {
            SaCkptHandleT library, later;
            SaCkptCheckpointHandleT h, again;
            SaCkptCheckpointDescriptorT status;
            SaNameT name = {1, "a"}, old = {1, "b"};
            SaCkptCheckpointCreationAttributesT attributes = {SA_CKPT_WR_ALL_REPLICAS, 100, 0, 2, 100, 1};
            SaCkptSectionIdT standard = SA_CKPT_DEFAULT_SECTION_ID, id = {3, (SaUint8T *)"12345"};
            IS(saCkptInitialize(&library, NULL, &(SaVersionT){'B', 1, 1}), SA_AIS_OK);
            IS(saCkptCheckpointOpen(library, &name, &attributes, 7, SA_TIME_END, &h), SA_AIS_OK);
            IS(saCkptSectionOverwrite(h, &standard, "x", 1), SA_AIS_OK);
            for (; id.idLen <= 5; id.idLen++)
                IS(saCkptSectionCreate(h, &(SaCkptSectionCreationAttributesT){&id, SA_TIME_END}, "x", 1),
                    id.idLen < 5 ? SA_AIS_OK : SA_AIS_ERR_NO_SPACE);
            IS(saCkptCheckpointStatusGet(h, &status), SA_AIS_OK);
            IS(status.checkpointCreationAttributes.maxSections, 2);
            IS(status.checkpointCreationAttributes.maxSectionIdSize, 1);
            IS(saCkptCheckpointUnlink(library, &name), SA_AIS_OK);
            IS(saCkptCheckpointOpen(library, &name, &attributes, 7, SA_TIME_END, &again), SA_AIS_OK);

            setenv("CHECKPOINT_PROFILE", "openais", 1);
            IS(saCkptInitialize(&later, NULL, &(SaVersionT){'B', 1, 1}), SA_AIS_OK);
            IS(saCkptCheckpointOpen(later, &name, &attributes, 7, SA_TIME_END, &h), SA_AIS_OK);
            IS(saCkptCheckpointOpen(later, &old, &attributes, 7, SA_TIME_END, &h), SA_AIS_OK);
            IS(saCkptSectionOverwrite(h, &standard, "x", 1), SA_AIS_ERR_NOT_EXIST);
            unsetenv("CHECKPOINT_PROFILE");
            IS(saCkptCheckpointOpen(library, &old, &attributes, 7, SA_TIME_END, &h), SA_AIS_OK);
        }
        """;

    private const string LinuxHa = """
        #include <saf/ais.h>
        int main(void) {
            SaCkptHandleT library;
            SaCkptCheckpointHandleT h;
            SaCkptSectionIteratorT iterator;
            SaCkptCheckpointCreationAttributesT attributes = {SA_CKPT_WR_ALL_REPLICAS, 100, 0, 2, 100, 10};
            IS(saCkptInitialize(&library, NULL, &(SaVersionT){'A', 1, 1}), SA_OK);
            IS(saCkptCheckpointOpen(&library, &(SaNameT){1, "a"}, &attributes, 7, SA_TIME_END, &h), SA_OK);
            IS(saCkptSectionIteratorInitialize(&h, SA_CKPT_SECTIONS_ANY, 0, &iterator), SA_OK);
            IS(saCkptSectionIteratorFinalize((void *)&library) == SA_OK, 0);
            IS(saCkptCheckpointClose((void *)&iterator) == SA_OK, 0);
            IS(saCkptFinalize((void *)&h) == SA_OK, 0);
            IS(saCkptFinalize(&library), SA_OK);
        }
        """;

    private const string TwoServices = """
        #include <saCkpt.h>
        #include <saClm.h>
        int main(void) {
            SaCkptHandleT library;
            SaClmHandleT members;
            SaCkptCheckpointHandleT h;
            SaCkptCheckpointCreationAttributesT attributes = {SA_CKPT_WR_ALL_REPLICAS, 100, 0, 2, 100, 10};
            IS(saCkptInitialize(&library, NULL, &(SaVersionT){'B', 1, 1}), SA_AIS_OK);
            IS(saClmInitialize(&members, NULL, &(SaVersionT){'B', 1, 1}), SA_AIS_OK);
            IS(saClmClusterNodeGet(members, 0xFEEDBEEF, SA_TIME_END, &(SaClmClusterNodeT){0}), SA_AIS_ERR_NOT_EXIST);
            IS(saCkptCheckpointOpen(library, &(SaNameT){1, "a"}, &attributes, 7, SA_TIME_END, &h), SA_AIS_OK);
            IS(saCkptFinalize(h), SA_AIS_ERR_BAD_HANDLE);
            IS(saCkptCheckpointClose(library), SA_AIS_ERR_BAD_HANDLE);
            IS(saCkptSectionIterationFinalize(h), SA_AIS_ERR_BAD_HANDLE);
            IS(saCkptFinalize(members), SA_AIS_ERR_BAD_HANDLE);
            IS(saClmFinalize(library), SA_AIS_ERR_BAD_HANDLE);
        }
        """;

    [Fact(DisplayName = "openais 0.70 has a default section and ids of any size, and shares checkpoints with later versions")]
    [Trait("Category", "Long")]
    [Trait("Smoke", "yes")]
    public Task OpenAis_070() =>
        RunAsync(OpenAis, NativeBuild.PathOf("openais-0.70/libSaCkpt.so.1"), $"-Wl,-rpath,{NativeBuild.PathOf("openais-0.70")}");

    [Fact(DisplayName = "libckpt refuses a handle of another kind")]
    [Trait("Category", "Long")]
    public Task LinuxHa_handles() => RunAsync(LinuxHa, "-lckpt");

    [Fact(DisplayName = "OpenSAF's libraries answer NOT_EXIST for an unknown node, and refuse a handle of another kind or service")]
    public Task OpenSaf() => RunAsync(TwoServices, "-lSaCkpt", "-lSaClm");

    private static async Task RunAsync(string source, params string[] libraries)
    {
        await using var cluster = HostCluster.Of(1);
        var program = Path.Combine(cluster.Directory, "program");
        await File.WriteAllTextAsync($"{program}.c", Prelude + source);
        await Task.WhenAll(cluster.RunAsync(0), NativeBuild.CompileAsync(program, [$"{program}.c", .. libraries]));

        var run = await NativeRun.OfAsync(program, [], cluster.SocketPath(0), HostUnderTest.Patience);

        Assert.True(run is { ExitCode: 0, Out: "" }, $"exit code {run.ExitCode}: {run.Out}");
    }
}
