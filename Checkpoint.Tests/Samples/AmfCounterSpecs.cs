using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Samples;

/// <summary>The state of the AMF sample, at a real host. The component itself needs OpenSAF.</summary>
[Trait("Category", "Long")]
public sealed class AmfCounterSpecs
{
    private const string Driver = """
        #include <stdio.h>
        #include "counter.h"
        static struct counter first, second;
        static void step(SaAisErrorT (*call)(struct counter *), struct counter *counter)
        {
            SaAisErrorT error = call(counter);
            printf("%s %llu\n", ais_text(error), (unsigned long long)counter->count);
        }
        int main(void)
        {
            if (counter_open(&first, 0) != SA_AIS_OK || counter_open(&second, 1) != SA_AIS_OK)
                return 1;
            step(counter_resume, &first);
            step(counter_increment, &first);
            step(counter_resume, &second);
            step(counter_increment, &second);
            step(counter_increment, &second);
            step(counter_increment, &first);
            step(counter_resume, &first);
            return 0;
        }
        """;

    [Fact(DisplayName = "The AMF sample's standby continues from the active's count, and a late write of the old active does not lower it")]
    public async Task Resumes()
    {
        await using var cluster = HostCluster.Of(1);
        await cluster.StartAllAsync();
        var program = Path.Combine(cluster.Directory, "driver");
        await File.WriteAllTextAsync($"{program}.c", Driver);
        var sample = Repository.PathOf("samples/c/amf");
        await NativeBuild.CompileAsync(program, $"{program}.c", $"{sample}/counter.c", $"{sample}/../ais.c", "-I", sample, "-lSaCkpt");

        var run = await NativeRun.OfAsync(program, [], cluster.SocketPath(0), HostUnderTest.Patience);

        Assert.Equal(new NativeRun(0, "OK 0\nOK 1\nOK 1\nOK 2\nOK 3\nOK 2\nOK 3\n", ""), run);
    }
}
