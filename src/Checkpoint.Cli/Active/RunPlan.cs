namespace Checkpoint.Cli.Active;

/// <summary>What <c>checkpoint run</c> was asked to do. It sends this to each supervisor.</summary>
/// <param name="Socket">Of this machine's host.</param>
/// <param name="TryFor">With --try, how long the cluster may take to answer; null to wait for the leadership.</param>
/// <param name="Grace">From SIGTERM to SIGKILL, for processes that the program leaves behind.</param>
/// <param name="Run">The process of <c>checkpoint run</c>.</param>
internal sealed record RunPlan(string Name, string Socket, TimeSpan? TryFor, TimeSpan Grace, bool Json, int Run, ProgramStart Program)
{
    /// <summary>After an upgrade a waiting <c>run</c> starts the supervisor of the new release.</summary>
    private const byte Format = 1;

    /// <exception cref="CliFailure">It is of another release.</exception>
    public static RunPlan Read(BinaryReader from)
    {
        if (from.ReadByte() != Format)
            throw new CliFailure(ExitCode.LocalFile, "checkpoint was replaced by another release while it ran", "start it again");
        return new RunPlan(
            from.ReadString(),
            from.ReadString(),
            from.ReadBoolean() ? TimeSpan.FromTicks(from.ReadInt64()) : null,
            TimeSpan.FromTicks(from.ReadInt64()),
            from.ReadBoolean(),
            from.ReadInt32(),
            ProgramStart.Read(from));
    }

    public void Write(BinaryWriter to)
    {
        to.Write(Format);
        to.Write(Name);
        to.Write(Socket);
        to.Write(TryFor is not null);
        if (TryFor is { } limit)
            to.Write(limit.Ticks);
        to.Write(Grace.Ticks);
        to.Write(Json);
        to.Write(Run);
        Program.Write(to);
    }
}
