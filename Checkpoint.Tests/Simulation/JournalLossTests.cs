using Checkpoint.Tests.Transcripts;

namespace Checkpoint.Tests.Simulation;

/// <summary>Every combination of how many views a journal loses, which host dies, and when, on the hosts of the transcripts.</summary>
public sealed class JournalLossTests
{
    private static readonly string[] Hosts = ["a", "b", "c", "d"];

    [Fact(DisplayName = "However many views the journal loses and whichever host dies then, the others serve the content")]
    public void Loss_then_death()
    {
        var cases =
            from rows in (int[])[1, 2, 9]
            from victim in Hosts
            from outage in (int[])[0, 400]
            from delay in (int[])[0, 150, 1_200]
            from death in (string[])["kill", "fail"]
            select (rows, victim, outage, delay, death);

        Assert.All(cases, one =>
        {
            var survivors = Hosts.Where(host => host != one.victim).ToList();
            var language = new HostLanguage();
            language.Run(["journal in a server", "hosts a b", "create x at a", "start c", "wait 500", "start d", "wait 500", "write x/s kept at a"]);
            language.Run(["journal away", $"wait {one.outage}", $"journal loses {one.rows}", "journal back", $"wait {one.delay}", $"{one.death} {one.victim}", "wait 3000"]);

            var said = language.Run([.. survivors.Select(host => $"read x/s at {host}"), $"write x/s next at {survivors[0]}"]);

            Assert.Equal(["kept", "kept", "kept", "Ok"], said.Select(line => line.Split(": ")[^1]));
        });
    }
}
