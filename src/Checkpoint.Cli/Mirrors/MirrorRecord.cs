using Checkpoint.Cli.Connection;
using Checkpoint.Client;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>The last report of a mirror, which the hosts keep so that they can miss it.</summary>
internal static class MirrorRecord
{
    /// <exception cref="CliFailure">The cluster has no such mirror, or the mirror still reports.</exception>
    public static async Task DeleteAsync(HostLink link, string name, TimeProvider clock, CancellationToken cancel)
    {
        if (link.IsMirror)
            throw new CliFailure(
                ExitCode.Usage, $"{link.HostName} is a mirror; nothing was changed", "run this at a host of the mirrored cluster");
        var mirrors = await link.AskAsync<NodeMirrors>(new GetMirrors(), cancel);
        if (!mirrors.Rows.Any(report => report.Name == name))
            throw CliFailure.Refused(AisStatus.NotExist, $"this cluster has no mirror {name}", "'checkpoint status' shows its mirrors");

        var reports = await link.CallAsync(client => client.OpenAsync(MirrorReport.Checkpoint, cancel: cancel), cancel);
        var last = await link.CallAsync(_ => reports.ReadSectionAsync(name, cancel: cancel), cancel);

        // A mirror that runs writes another report within that time, and the deletion then fails.
        var age = AisTime.ToUtc(mirrors.Now) - last.LastUpdate;
        if (age < MirrorReport.AgeMax)
            await Task.Delay(age > TimeSpan.Zero ? MirrorReport.AgeMax - age : MirrorReport.AgeMax, clock, cancel);
        var isDeleted = await link.CallAsync(_ => reports.TryDeleteSectionAsync(name, last.Position, cancel), cancel);
        await link.CloseAsync(reports, cancel);
        if (!isDeleted)
        {
            throw CliFailure.Refused(
                AisStatus.Busy,
                $"the mirror {name} still reports, or another command has just forgotten it",
                "if 'checkpoint status' still lists it, stop it first");
        }
    }
}
