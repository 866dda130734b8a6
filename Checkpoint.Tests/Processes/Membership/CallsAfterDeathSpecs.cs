using Checkpoint.Tests.Tidy;
using Checkpoint.Trials;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Processes;

/// <summary>Calls by name in the first seconds after the death of a host.</summary>
[Trait("Category", "Long")]
public sealed class CallsAfterDeathSpecs(ITestOutputHelper output)
{
    [Fact(DisplayName = "Creates, opens and unlinks by name through the survivors of a kill -9 are all answered, with the truth")]
    public async Task Every_call_is_answered()
    {
        var seed = Seed.Printed(output).Next();
        var directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
        try
        {
            var lines = new StringWriter();
            var site = new TrialSite(directory, ["dotnet", "exec", HostUnderTest.Assembly()], Repository.PathOf("hocon/node1.conf"))
            {
                Settings = TestTimes.Settings,
            };
            var options = new TrialOptions("--kills", "2", "--names", "16", "--seed", $"{seed}") { Site = site, Output = lines };
            var report = await new CallTrial(options).RunAsync();
            output.WriteLine(lines.ToString());
            Assert.Empty(report.Faults);
            Assert.InRange(report.Total("calls"), 2 * 16, int.MaxValue);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }
}
