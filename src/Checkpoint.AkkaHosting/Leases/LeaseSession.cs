using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>
/// One heartbeat, on which all leases of an actor system depend. It outlasts connections and hosts, but not an epoch of the checkpoint.
/// <code>
///   current --the hosts have lost it--> retired: valid, but not renewed
///      `--no renewal is confirmed in time--> expired, for good &lt;--'
/// </code>
/// </summary>
internal sealed class LeaseSession
{
    /// <summary>The rest of the timeout allows for clocks that run at different rates, and for the owner's actors to stop.</summary>
    private const double ValidShare = 0.9;

    private static readonly CheckpointName Name = AkkaLeases.Checkpoint;

    private readonly Lock _gate = new();
    private readonly ICheckpoint _leases;
    private readonly LeaseSetup _setup;
    private readonly string _epoch;
    private long? _renewedAt;
    private volatile bool _isRetired;

    private LeaseSession(ICheckpoint leases, LeaseSetup setup, SectionContent heartbeat)
    {
        (_leases, _setup) = (leases, setup);
        _epoch = GracePeriod.EpochOf(heartbeat.Position);
        Grace = new GracePeriod(leases, _epoch, setup.Grace, setup.Clock);
        Reservations = new Reservations(this, leases);
    }

    public required string Id { get; init; }

    public required SessionList Sessions { get; init; }

    public GracePeriod Grace { get; }

    public Reservations Reservations { get; }

    public TimeSpan HeartbeatTimeout => _setup.Times.HeartbeatTimeout;

    public TimeSpan Left
    {
        get
        {
            lock (_gate)
                return _renewedAt is { } sentAt ? (HeartbeatTimeout * ValidShare) - _setup.Clock.GetElapsedTime(sentAt) : TimeSpan.Zero;
        }
    }

    public bool IsValid => Left > TimeSpan.Zero;

    public bool IsCurrent => !_isRetired && IsValid;

    public static async Task<LeaseSession> BeginAsync(LeaseSetup setup)
    {
        var client = await setup.Connect().ConfigureAwait(false);

        // An operator may have raised the limits.
        var leases = await client.TryOpenFollowingAsync(Name, CancellationToken.None).ConfigureAwait(false)
            ?? await client.OpenOrCreateAsync(Name, access: CheckpointOwner.Following).ConfigureAwait(false);
        try
        {
            var sessions = new SessionList(leases, setup.Clock);
            var id = SessionList.NewId(setup.Times.HeartbeatTimeout);
            var sentAt = setup.Clock.GetTimestamp();
            await sessions.AddAsync(id).ConfigureAwait(false);
            var heartbeat = await leases.ReadSectionAsync(SessionList.HeartbeatOf(id)).ConfigureAwait(false);
            var session = new LeaseSession(leases, setup, heartbeat) { Id = id, Sessions = sessions, _renewedAt = sentAt };
            await session.Grace.ReadAsync().ConfigureAwait(false);
            return session;
        }
        catch
        {
            await leases.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public bool IsInEpoch(SectionPosition written) => GracePeriod.EpochOf(written) == _epoch;

    /// <returns>False if the hosts have lost this session.</returns>
    public async Task<bool> TryHeartbeatAsync(CancellationToken cancel)
    {
        try
        {
            var section = SessionList.HeartbeatOf(Id);
            await _leases.OverwriteAsync(section, ReadOnlyMemory<byte>.Empty, cancel).ConfigureAwait(false);
            var written = await _leases.ReadSectionAsync(section, cancel).ConfigureAwait(false);
            return IsInEpoch(written.Position);
        }
        catch (CheckpointException gone) when (gone.Status is AisStatus.NotExist or AisStatus.BadHandle)
        {
            return false;
        }
    }

    /// <summary>A late answer revives nothing, because the owners have been told of their loss.</summary>
    public void Confirm(long sentAt)
    {
        lock (_gate)
        {
            if (IsValid)
                _renewedAt = sentAt;
        }
    }

    public Task RetireAsync()
    {
        _isRetired = true;
        return _leases.DisposeAsync().AsTask();
    }

    public void Expire()
    {
        lock (_gate)
            _renewedAt = null;
    }
}
