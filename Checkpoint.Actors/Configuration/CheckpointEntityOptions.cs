using Akka.Configuration;
using Checkpoint.Actors.Configuration;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>Typed view of the <c>checkpoint.entity</c> block; checkpoint.reference.conf says why each default.</summary>
public sealed record CheckpointEntityOptions
{
    /// <summary>What a running entity takes of the managed heap.</summary>
    private const int EntityBytes = 14 * 1024;

    /// <summary>Entities that wait longer for their passivation may take <see cref="ContentMaxBytes"/> divided by this.</summary>
    /// <remarks>Each running entity has work to do in a failover, so a larger budget would delay opens then.</remarks>
    private const int BudgetDivisor = 64;

    /// <value>From 0 s to 10 min.</value>
    public required TimeSpan ReattachGrace { get; init; }

    /// <value>From 0 s to 1 day.</value>
    public TimeSpan RestoreGrace { get; init; }

    /// <value>1 ms to 10 s.</value>
    public required TimeSpan RetryInterval { get; init; }

    /// <value>1 ms to 10 min.</value>
    public required TimeSpan RecheckInterval { get; init; }

    /// <value>1 ms to 60 s.</value>
    public required TimeSpan AgentPatience { get; init; }

    /// <value>From 0 s to 10 min.</value>
    public required TimeSpan AbsentLinger { get; init; }

    /// <value>1 ms to 1 day.</value>
    public required TimeSpan PassivateAfter { get; init; }

    /// <value>Entities, 0 to 1,000,000.</value>
    public int ResidentMax { get; init; }

    /// <summary>The host's limit for content, from which the budget of its entities follows.</summary>
    public long ContentMaxBytes { get; init; }

    /// <summary>This run of an entity is not passivated while its checkpoint is open. Set for each run by <see cref="ForRun"/>.</summary>
    public bool IsResident { get; init; }

    /// <summary>This run of an entity waits longer before it is passivated while its checkpoint is open. Set for each run by <see cref="ForRun"/>.</summary>
    public bool IsWithinBudget { get; init; }

    /// <value>1 ms to 1 h.</value>
    public required TimeSpan SweepInterval { get; init; }

    /// <value>Commands, 1 to 1,000,000.</value>
    public required int QueuedCommandsMax { get; init; }

    /// <value>Journal rows, 4 to 100,000.</value>
    public required int JournalRowsMax { get; init; }

    /// <value>Pings a second, 10 to 1,000,000.</value>
    public required int PingsPerSecond { get; init; }

    /// <summary>The options of an entity that starts while this many others are running on its host.</summary>
    public CheckpointEntityOptions ForRun(long running) =>
        this with { IsResident = running < ResidentMax, IsWithinBudget = running * EntityBytes < ContentMaxBytes / BudgetDivisor };

    /// <exception cref="ConfigurationFaultsException">Names every fault of the block.</exception>
    public static CheckpointEntityOptions From(Config root) => OptionsReader.Read(root, Read);

    /// <summary>Reads everything; what is wrong is noted in the reader's faults.</summary>
    public static CheckpointEntityOptions Read(OptionsReader reader)
    {
        var options = new CheckpointEntityOptions
        {
            ReattachGrace = reader.Duration("entity.reattach-grace", TimeSpan.Zero, TimeSpan.FromMinutes(10)),
            RestoreGrace = reader.Duration("store.restore-grace", TimeSpan.Zero, TimeSpan.FromDays(1)),
            RetryInterval = reader.Duration("entity.retry-interval", TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(10)),
            RecheckInterval = reader.Duration("entity.recheck-interval", TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(10)),
            AgentPatience = reader.Duration("entity.agent-patience", TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1)),
            AbsentLinger = reader.Duration("entity.absent-linger", TimeSpan.Zero, TimeSpan.FromMinutes(10)),
            PassivateAfter = reader.Duration("entity.passivate-after", TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(1)),
            ResidentMax = reader.Number("entity.resident-max", 0, 1_000_000),
            SweepInterval = reader.Duration("entity.sweep-interval", TimeSpan.FromMilliseconds(1), TimeSpan.FromHours(1)),
            QueuedCommandsMax = reader.Number("entity.queued-commands-max", 1, 1_000_000),
            JournalRowsMax = reader.Number("entity.journal-rows-max", 4, 100_000),
            PingsPerSecond = reader.Number("entity.pings-per-second", 10, 1_000_000),
        };
        reader.Relate(options.AgentPatience >= options.RetryInterval, "entity.agent-patience", "at least", "entity.retry-interval",
            "one question that is lost would end the host");
        reader.Relate(options.RecheckInterval >= options.RetryInterval, "entity.recheck-interval", "at least", "entity.retry-interval",
            "the openers would be compared again before the first question is repeated");
        return options;
    }
}
