using System.Runtime.InteropServices;
using Checkpoint.Protocol;

namespace Checkpoint.Client.Following;

/// <summary>
/// T2: what a follower has, and what it still has to read. The changes that it is told name only sections, so it works in rounds. Each
/// round reads all that was named before it began. Pure; times are timestamps of the caller's clock.
/// <code>
///   told of changes --BeginRound--> listing, after a gap --> reading --EndRound--> applied up to the round's position
/// </code>
/// </summary>
internal sealed class FollowerState
{
    /// <summary>It is below each position of a checkpoint.</summary>
    public const long Nowhere = -1;

    /// <summary>Bounds the memory of a slow reader: beyond this and its own sections, a listing replaces the wanted ones.</summary>
    private const int WantedMax = 65_536;

    /// <summary>The sequence of each section that the follower has.</summary>
    private readonly Dictionary<SectionId, long> _held = [];
    private FollowerRound? _next;
    private FollowerRound? _running;

    /// <summary>The follower has every update up to this position.</summary>
    public long Applied { get; private set; } = Nowhere;

    /// <summary>It has been told of every update up to this position.</summary>
    public long Told { get; private set; } = Nowhere;

    /// <summary>When it was told the oldest change that it lacks; null if it lacks none.</summary>
    public long? BehindSince => (_running ?? _next)?.Since;

    /// <summary>The simulation and the tests call it after each step.</summary>
    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    public void Verify()
    {
        var reached = _running?.Position ?? Applied;
        Invariant.Require(Applied <= reached && reached <= Told, "a round ends between what is applied and what was told");
        Invariant.Require(reached == Told || _next is not null, "a round will read all that was told");
        Invariant.Require(_next is not { Lists: true, Wanted.Count: > 0 }, "after a gap only the listing says what is wanted");
    }

    /// <param name="size">About the size of the section.</param>
    public void OnChanged(SectionId id, long sequence, long size, long now)
    {
        var round = Next(now);
        if (!round.Lists)
            round.Wanted[id] = new(sequence, size);
        if (round.Wanted.Count > WantedMax + _held.Count)
            OnGap(now);
    }

    /// <summary>Changes are missing, as at the start.</summary>
    public void OnGap(long now)
    {
        var round = Next(now);
        round.Lists = true;
        round.Wanted.Clear();
    }

    /// <summary>All changes and gaps up to this position have been passed on.</summary>
    public void OnTold(long position, long now)
    {
        Next(now);
        Told = Math.Max(Told, position);
    }

    /// <summary>The name now has another checkpoint, or none. Positions of the former one mean nothing there.</summary>
    /// <returns>The sections that the follower still has of it.</returns>
    public List<SectionId> OnReplaced()
    {
        List<SectionId> ids = [.. _held.Keys];
        ids.ForEach(id => _held[id] = Nowhere);
        (Applied, Told) = (Nowhere, Nowhere);
        (_next, _running) = (null, null);
        return ids;
    }

    /// <returns>Null if there is nothing to do.</returns>
    public FollowerRound? BeginRound()
    {
        (_running, _next) = (_next, null);
        if (_running is not { } round)
            return null;
        round.Position = Told;

        // The last round may have read a section after the change that is told only now.
        foreach (var (id, wanted) in round.Wanted)
        {
            if (_held.GetValueOrDefault(id, Nowhere) >= wanted.Sequence)
                round.Wanted.Remove(id);
        }

        return round;
    }

    /// <summary>For a round that lists. A restore can set a section back, so a lower sequence is a change too.</summary>
    /// <param name="hasData">The listing has brought the section's data, so it need not be read.</param>
    /// <returns>Whether the reader has to take that data.</returns>
    public bool OnListed(SectionId id, SectionVersion version, bool hasData)
    {
        // Pages can overlap, and the one that arrives later may be the older one.
        if (!_running!.Listed.Add(id))
            return false;
        if (hasData)
            return OnRead(id, version.Sequence);
        if (_held.GetValueOrDefault(id, Nowhere) != version.Sequence)
            _running.Wanted[id] = version;
        return false;
    }

    /// <summary>All sections that the checkpoint has were listed.</summary>
    public void EndListing()
    {
        foreach (var id in _held.Keys)
        {
            if (!_running!.Listed.Contains(id))
                _running.Wanted[id] = default;
        }
    }

    /// <param name="sequence">Null if the section is absent.</param>
    /// <returns>Whether that differs from what the follower had.</returns>
    public bool OnRead(SectionId id, long? sequence)
    {
        if (sequence is not { } present)
            return _held.Remove(id);
        ref var held = ref CollectionsMarshal.GetValueRefOrAddDefault(_held, id, out var wasHeld);
        var differs = !wasHeld || held != present;
        held = present;
        return differs;
    }

    /// <summary>Each wanted section of the round has been read, and its reader has taken it.</summary>
    public void EndRound()
    {
        Applied = _running!.Position;
        _running = null;
    }

    private FollowerRound Next(long now) => _next ??= new(now);
}
