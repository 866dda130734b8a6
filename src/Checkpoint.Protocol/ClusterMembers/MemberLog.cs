namespace Checkpoint.Protocol;

/// <summary>The recent changes of the membership that programs see: hosts, and relays that are members. It is immutable.</summary>
/// <param name="Numbers">The number of each change, rising.</param>
/// <param name="Members">Each node that was a member after one of those changes. A node that has returned is listed again.</param>
public sealed record MemberLog(IReadOnlyList<long> Numbers, IReadOnlyList<LoggedMember> Members)
{
    /// <summary>The log before the first view.</summary>
    public static readonly MemberLog Empty = new([], []);

    /// <summary>The number of the newest change, or 0 if there is none.</summary>
    public long Last => Numbers.Count == 0 ? 0 : Numbers[^1];

    /// <summary>The members after the newest change.</summary>
    public IEnumerable<LoggedMember> Current => At(Last);

    /// <summary>The members after the change with this number.</summary>
    public IEnumerable<LoggedMember> At(long number) => Members.Where(member => member.From <= number && number < member.Until);
}

/// <summary>One node from its join until its departure.</summary>
/// <param name="Id">Its node id.</param>
/// <param name="Facts">What it has said about itself.</param>
/// <param name="Since">The first view that programs are told. For a host it may lie before the first change of this log.</param>
/// <param name="Host">Null for a relay.</param>
/// <param name="RelayRun">The key of a relay's run; 0 for a host.</param>
/// <param name="From">The change that added it.</param>
/// <param name="Until">The change that removed it; <see cref="long.MaxValue"/> while it is a member.</param>
public sealed record LoggedMember(uint Id, NodeFacts Facts, long Since, HostId? Host, ulong RelayRun, long From, long Until = long.MaxValue);

/// <summary>What a node says about itself.</summary>
/// <param name="Name">Its <c>node-name</c>.</param>
/// <param name="Address">An IP address, or empty if it is unknown.</param>
/// <param name="BootTime">In nanoseconds since 1970 UTC.</param>
public sealed record NodeFacts(string Name, string Address, long BootTime);

/// <summary>A relay process that wants to be a member.</summary>
/// <param name="Run">The key of its run.</param>
/// <param name="Facts">Its address is the one from which it has connected.</param>
public sealed record MemberRelay(ulong Run, NodeFacts Facts);
