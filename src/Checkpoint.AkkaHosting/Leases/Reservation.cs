namespace Checkpoint.Client;

/// <summary>A reservation that the hosts have confirmed.</summary>
internal sealed record Reservation(LeaseSession Session, LeaseKey Key, SectionPosition Position);
