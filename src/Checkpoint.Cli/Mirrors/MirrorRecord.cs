using Checkpoint.Cli.Connection;
using Checkpoint.Client;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>What the hosts keep of a mirror: its last report, so that they can miss it, and what its promotion has moved.</summary>
internal static class MirrorRecord
{
    /// <returns>Whether its promotion had moved anything.</returns>
    /// <exception cref="CliFailure">The cluster has no such mirror, or the mirror still reports.</exception>
    public static async Task<bool> DeleteAsync(HostLink link, string name, TimeProvider clock, CancellationToken cancel)
    {
        if (link.IsMirror)
            throw new CliFailure(
                ExitCode.Usage, $"{link.HostName} is a mirror; nothing was changed", "run this at a host of the mirrored cluster");
        var mirrors = await link.AskAsync<NodeMirrors>(new GetMirrors(), cancel);
        if (!mirrors.Rows.Any(report => report.Name == name))
            throw CliFailure.Refused(AisStatus.NotExist, $"this cluster has no mirror {name}", "'checkpoint status' shows its mirrors");

        await DeleteReportAsync(link, name, mirrors.Now, clock, cancel);
        return await SiteMoves.ForgetAsync(link, name, cancel);
    }

    /// <summary>After an interruption, or after <c>drain</c>, only the moves are left.</summary>
    private static async Task DeleteReportAsync(HostLink link, string name, long now, TimeProvider clock, CancellationToken cancel)
    {
        if (await link.CallAsync(client => client.TryOpenAsync(MirrorReport.Checkpoint, cancel: cancel), cancel) is not { } reports)
            return;
        if (await link.CallAsync(_ => reports.TryReadSectionAsync(name, cancel: cancel), cancel) is not { } last)
            return;

        // A mirror that runs writes another report within that time, and the deletion then fails.
        var age = AisTime.ToUtc(now) - last.LastUpdate;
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
